/* What the controller needs of the Doctor screen. */
#ifndef DOCTOR_DOCTOR_H
#define DOCTOR_DOCTOR_H

struct finding;
struct view;

/* Returns the selected finding; NULL if there is none, or if v is another view. */
const struct finding *doctor_view_finding(const struct view *v);

#endif
