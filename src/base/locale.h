/* Sets the user's locale, even on a host where it is not installed. */
#ifndef BASE_LOCALE_H
#define BASE_LOCALE_H

/* Numbers keep the C format. ssh passes on the locale names of the client machine; if this host
 * does not know a UTF-8 locale by that name, another UTF-8 locale is used. */
void locale_init(void);

#endif
