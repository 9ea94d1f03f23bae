#include "io/redis/certificate.h"

#define REQUIRED_NUMBERS 7 /* recordings up to 2.0 have only these */

const struct reply *certificate_reply(const struct certificate_facts *f,
				      struct certificate_reply *out)
{
	const int64_t numbers[CERTIFICATE_NUMBERS] = {
	    f->server.from_s, f->server.until_s, f->own.from_s, f->own.until_s,   f->of_issuer,
	    f->verified,      f->refused,        f->lacks_host, f->has_no_address};

	for (size_t i = 0; i < CERTIFICATE_NUMBERS; i++) {
		out->numbers[i] = (struct reply){.type = REPLY_INTEGER, .integer = numbers[i]};
		out->list[i] = &out->numbers[i];
	}
	out->array = (struct reply){
	    .type = REPLY_ARRAY, .elements = out->list, .element_count = CERTIFICATE_NUMBERS};
	return &out->array;
}

bool certificate_parse(struct certificate_facts *out, const struct reply *r)
{
	int64_t numbers[CERTIFICATE_NUMBERS] = {0};

	if (r->type != REPLY_ARRAY || r->element_count < REQUIRED_NUMBERS)
		return false;
	for (size_t i = 0; i < CERTIFICATE_NUMBERS && i < r->element_count; i++) {
		if (r->elements[i]->type != REPLY_INTEGER)
			return false;
		numbers[i] = r->elements[i]->integer;
		if (numbers[i] < 0 || numbers[i] > CERTIFICATE_S_MAX)
			return false;
	}
	*out = (struct certificate_facts){.server = {numbers[0], numbers[1]},
					  .own = {numbers[2], numbers[3]},
					  .of_issuer = numbers[4] != 0,
					  .verified = numbers[5] != 0,
					  .refused = numbers[6] != 0,
					  .lacks_host = numbers[7] != 0,
					  .has_no_address = numbers[8] != 0};
	return true;
}
