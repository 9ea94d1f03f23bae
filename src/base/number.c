#include "base/number.h"

#include <string.h>

#define SAFE_DIGITS 18 /* so many cannot overflow */

static bool parse_any(const char *s, size_t len, int64_t min, int64_t max, int64_t *out)
{
	bool negative = len > 0 && s[0] == '-';
	size_t i = negative ? 1 : 0;
	int64_t value = 0;

	if (i == len)
		return false;
	for (; i < len; i++) {
		int64_t digit = s[i] - '0';

		if (!is_digit(s[i]))
			return false;
		if (__builtin_mul_overflow(value, 10, &value) ||
		    __builtin_add_overflow(value, negative ? -digit : digit, &value))
			return false;
	}
	if (value < min || value > max)
		return false;
	*out = value;
	return true;
}

bool number_parse(const char *s, size_t len, int64_t min, int64_t max, int64_t *out)
{
	int64_t value = 0;

	if (len == 0 || len > SAFE_DIGITS)
		return parse_any(s, len, min, max, out);
	for (size_t i = 0; i < len; i++) {
		unsigned digit = (unsigned char)s[i] - (unsigned)'0';

		if (digit > 9)
			return parse_any(s, len, min, max, out);
		value = value * 10 + digit;
	}
	if (value < min || value > max)
		return false;
	*out = value;
	return true;
}

size_t number_format(char *out, uint64_t number)
{
	size_t len = 1;

	for (uint64_t rest = number; rest >= 10; rest /= 10)
		len++;
	out[len] = '\0';
	for (size_t at = len; at > 0; number /= 10)
		out[--at] = (char)('0' + number % 10);
	return len;
}

/* Not strtod(): its decimal point follows the locale, and it takes inf, nan and hex. */
struct decimal {
	uint64_t mantissa; /* the first 19 digits */
	int exponent;      /* of ten */
	bool any;
};

static size_t decimal_digits(struct decimal *d, const char *s, size_t len, size_t i, bool fraction)
{
	for (; i < len && is_digit(s[i]); i++) {
		d->any = true;
		if (d->mantissa < UINT64_C(1000000000000000000)) {
			d->mantissa = d->mantissa * 10 + (uint64_t)(s[i] - '0');
			d->exponent -= fraction;
		} else if (!fraction && d->exponent < 10000) {
			d->exponent++;
		}
	}
	return i;
}

static double decimal_value(const struct decimal *d)
{
	/* Beyond these the result is zero or infinite whatever the mantissa is. */
	int exponent = d->exponent > 400 ? 400 : d->exponent < -400 ? -400 : d->exponent;
	long double value = (long double)d->mantissa;
	long double scale = 1;

	if (d->mantissa == 0)
		return 0;
	for (int i = exponent < 0 ? -exponent : exponent; i > 0; i--)
		scale *= 10;
	value = exponent < 0 ? value / scale : value * scale;
	/* A conversion that overflows is undefined: the bound is checked before it. */
	return value > 1e308L ? __builtin_inf() : (double)value;
}

static bool decimal_parse(struct decimal *d, const char *s, size_t len, size_t i)
{
	int64_t exponent;

	i = decimal_digits(d, s, len, i, false);
	if (i < len && s[i] == '.') {
		size_t start = i + 1;

		i = decimal_digits(d, s, len, start, true);
		if (i == start)
			return false;
	}
	if (!d->any)
		return false;
	if (i == len)
		return true;
	if (s[i] != 'e' && s[i] != 'E')
		return false;
	i++;
	if (i < len && s[i] == '+' && i + 1 < len && is_digit(s[i + 1]))
		i++;
	if (!number_parse(s + i, len - i, -9999, 9999, &exponent))
		return false;
	d->exponent += (int)exponent;
	return true;
}

bool number_parse_double(const char *s, size_t len, double min, double max, double *out)
{
	bool negative = len > 0 && s[0] == '-';
	struct decimal d = { 0, 0, false };
	double value;

	/* The exponent counts fraction digits down: this bounds it. */
	if (len > 1000 || !decimal_parse(&d, s, len, negative ? 1 : 0))
		return false;
	value = decimal_value(&d);
	/* Redis writes "-0.00" for a percentage: that is zero. */
	if (negative && value != 0)
		value = -value;
	if (!(value >= min && value <= max) || __builtin_isinf(value))
		return false;
	*out = value;
	return true;
}

bool number_parse_duration(const char *text, int64_t max_s, int64_t *seconds)
{
	static const char units[] = "smhd";
	static const int64_t factors[] = { 1, 60, 3600, 86400 };
	for (*seconds = 0; *text != '\0';) {
		size_t len = strspn(text, "0123456789");
		const char *unit = text[len] != '\0' ? strchr(units, text[len]) : NULL;
		int64_t number;
		if (unit == NULL || !number_parse(text, len, 0, (max_s - *seconds) / factors[unit - units], &number))
			return false;
		*seconds += number * factors[unit - units];
		text += len + 1;
	}
	return *seconds > 0;
}

int id_compare(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;
	return (x > y) - (x < y);
}

size_t ids_lower_bound(const uint32_t *ids, size_t count, uint32_t id)
{
	size_t low = 0, high = count;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (ids[middle] < id)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

bool ids_contain(const uint32_t *ids, size_t count, uint32_t id)
{
	for (size_t i = 0; i < count; i++)
		if (ids[i] == id)
			return true;
	return false;
}

uint16_t number_crc16(const char *data, size_t len)
{
	uint16_t crc = 0;
	for (size_t i = 0; i < len; i++) {
		crc ^= (uint16_t)((unsigned char)data[i] << 8);
		for (int bit = 0; bit < 8; bit++)
			crc = (uint16_t)(crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1);
	}
	return crc;
}
