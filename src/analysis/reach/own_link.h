/*
 * Recognises that redoubt's own link may be failing, before the contact is lost altogether
 * (model/contact.h). With packet loss, servers on several hosts time out one after another.
 */
#ifndef REACH_OWN_LINK_H
#define REACH_OWN_LINK_H

#include "model/model.h"

/*
 * If servers on several hosts have just timed out, and no peer misses any of them, returns the time
 * by which the peers will have noticed a real failure. Otherwise returns 0.
 */
int64_t own_link_suspected_until_ms(const struct model *m, const struct deployment *d,
				    int64_t now_ms);
/* True if redoubt reaches n through another port than the one that n announces. */
bool own_link_is_forwarded(const struct node *n);
/* True if redoubt reached d only through several forwarded ports, and all have closed together. */
bool own_link_lost_forwards(const struct model *m, const struct deployment *d);

#endif
