/* SVG export: text from servers is escaped, and cannot become markup. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/helpers/headless.h"
#include "tui/pane.h"

static void svg_escapes_and_positions_text(void **state)
{
	struct screen *s = open_headless(30, 3, false);
	struct pane w = pane_whole(s);
	struct buf out = BUF_INIT;

	(void)state;
	assert_true(screen_frame_begin(s));
	pane_text(&w, 0, 2, -1, STYLE_CRITICAL, "</text><script>x&y</script>");
	pane_text(&w, 1, 0, -1, STYLE_ALERT_WARNING, " RECOVERED ");
	screen_frame_end(s);
	screen_svg(s, &out);
	assert_non_null(strstr(buf_str(&out), "<svg xmlns=\"http://www.w3.org/2000/svg\" "));
	assert_non_null(strstr(buf_str(&out), "&lt;/text>&lt;script>x&amp;y&lt;/script></text>"));
	assert_null(strstr(buf_str(&out), "<script"));
	/* The background covers all cells, but the text starts after the leading space. */
	assert_non_null(strstr(buf_str(&out), "<rect x=\"0.0\" y=\"17\" width=\"92.4\""));
	assert_non_null(strstr(buf_str(&out), "<text x=\"8.4\" y=\"30\" textLength=\"75.6\""));
	assert_non_null(strstr(buf_str(&out), ">RECOVERED</text>"));
	buf_free(&out);
	screen_close(s);
}

static void svg_has_nothing_that_xml_forbids(void **state)
{
	struct screen *s = open_headless(30, 1, false);
	struct pane w = pane_whole(s);
	struct buf out = BUF_INIT;

	(void)state;
	assert_true(screen_frame_begin(s));
	pane_text(&w, 0, 0, -1, STYLE_CRITICAL, "[[a]]>b \xef\xbf\xbe \xef\xbf\xbf \x01");
	screen_frame_end(s);
	screen_svg(s, &out);
	assert_non_null(strstr(buf_str(&out), ">[[a]]&gt;b "));
	assert_null(strstr(buf_str(&out), "\xef\xbf\xbe"));
	assert_null(strstr(buf_str(&out), "\xef\xbf\xbf"));
	assert_null(strchr(buf_str(&out), '\x01'));
	buf_free(&out);
	screen_close(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(svg_escapes_and_positions_text),
	    cmocka_unit_test(svg_has_nothing_that_xml_forbids),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
