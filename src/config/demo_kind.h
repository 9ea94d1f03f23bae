/* The value of --demo: a bit for each kind of deployment. */
#ifndef CONFIG_DEMO_KIND_H
#define CONFIG_DEMO_KIND_H

enum demo_kind { DEMO_NONE = 0, DEMO_SENTINEL = 1, DEMO_CLUSTER = 2, DEMO_ALL = 3 };

#endif
