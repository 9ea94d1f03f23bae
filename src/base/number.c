#include "base/number.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define SAFE_DIGITS 18 /* so many cannot overflow */
#define DOUBLE_BYTES 128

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

/* strtod also accepts spaces, "inf", "nan", hexadecimal and a leading "+". locale_init keeps its decimal point. */
bool number_parse_double(const char *s, size_t len, double min, double max, double *out)
{
	char text[DOUBLE_BYTES], *end;
	double value;

	if (len == 0 || len >= sizeof(text) || s[0] == '+' || !is_digit(s[len - 1]))
		return false;
	memcpy(text, s, len);
	text[len] = '\0';
	if (strspn(text, "0123456789.eE+-") != len)
		return false;
	value = strtod(text, &end);
	if (*end != '\0' || !isfinite(value) || value < min || value > max)
		return false;
	/* Redis writes "-0.00" for a percentage: that is zero. */
	*out = value == 0 ? 0 : value;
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
