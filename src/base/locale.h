/* Sets the user's locale, even on a host where it is not installed. */
#ifndef BASE_LOCALE_H
#define BASE_LOCALE_H

/* Sets the locale from the environment, except that numbers keep the C format. If the environment
 * names a UTF-8 locale that is not installed, another UTF-8 locale is used. That is common over
 * ssh, which passes on the client's locale names. */
void locale_init(void);

#endif
