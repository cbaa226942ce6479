//go:build !js

package measured

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"

	"lockchaos/internal/text/lazy"
)

// units are the seconds in each unit.
var units = func() map[string]float64 {
	all := map[string]float64{}
	for seconds, names := range map[float64]string{
		1e-9: "ns nanos nanosecond nanoseconds", 1e-6: "us µs μs usec micros microsecond microseconds",
		1e-3: "ms msec msecs millis millisecond milliseconds", 1: "s sec secs second seconds",
		60: "m min mins minute minutes", 3600: "h hr hrs hour hours", 86400: "day days",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = seconds
		}
	}
	return all
}()

// Seconds returns the length of a unit.
func Seconds(unit string) (float64, bool) {
	s, ok := units[strings.ToLower(unit)]
	return s, ok
}

// unitAtEnd matches "time (ms)", "job_seconds" and "durationMs". Short words such as "min" and "us"
// have other meanings, so they need brackets.
var unitAtEnd = lazy.Compile(`[(\[](?:in )?(\pL+)[)\]]$|(?i:(?:^|[ _-])([mnµμ]s|secs?|millis|\pL*seconds|minutes))$|(?i:_(s))$|_(us)$|^(s)$|[a-z](Ms|Millis|Seconds)$`)

// UnitOf returns the unit at the end of the name of a column or metric, or "".
func UnitOf(name string) string {
	name, _, _ = strings.Cut(name, "{") // the labels of a series
	if m := unitAtEnd.FindStringSubmatch(name); m != nil {
		if unit := strings.ToLower(strings.Join(m[1:], "")); units[unit] > 0 {
			return unit
		}
	}
	return ""
}

// number is a cell that looks like a time. The meaning of its points and commas is still open.
type number struct{ digits, unit string }

var spacedThousands = lazy.Compile(`^\d{1,3}([ '’]\d{3})+([.,]\d+)?$`)

// clock matches a duration of a spreadsheet, such as 0:01:30 or 01:30.5. Without a fraction, 01:30 can
// mean hours or minutes.
var clock = lazy.Compile(`^(?:(\d+):([0-5]\d):([0-5]\d(?:\.\d+)?)|(\d+):([0-5]\d\.\d+))$`)

func scan(cell string) (n number, ok bool) {
	cell = strings.TrimPrefix(cell, "+")
	n.digits = strings.TrimRightFunc(cell, unicode.IsLetter)
	n.unit = strings.ToLower(cell[len(n.digits):])
	n.digits = strings.TrimRight(n.digits, " ")
	if n.unit != "" && units[n.unit] == 0 || !strings.ContainsAny(n.digits, "0123456789") {
		return n, false
	}
	if strings.Trim(n.digits, "0123456789.,") == "" {
		return n, strings.Count(n.digits, ".")+strings.Count(n.digits, ",") < 2 || grouped['.'].MatchString(n.digits) || grouped[','].MatchString(n.digits)
	}
	if spacedThousands.MatchString(n.digits) {
		n.digits = strings.NewReplacer(" ", "", "'", "", "’", "").Replace(n.digits)
		return n, true
	}
	cell = clock.ReplaceAllString(cell, "0${1}h${2}${4}m${3}${5}s")
	if iso, ok := strings.CutPrefix(cell, "PT"); ok { // as Java writes it: PT1M30S
		cell = strings.ToLower(iso)
	}
	if d, err := time.ParseDuration(cell); err == nil && d >= 0 { // such as 1m30s
		return number{strconv.FormatInt(int64(d), 10) + "e-9", "s"}, true
	}
	f, err := strconv.ParseFloat(strings.Replace(n.digits, ",", ".", 1), 64) // such as 4.9E+02
	return n, err == nil && f >= 0
}

// grouped matches a number with thousands, by its decimal mark.
var grouped = map[byte]*lazy.Regexp{
	'.': lazy.Compile(`^[1-9]\d{0,2}(,\d{3})+(\.\d*)?$`), ',': lazy.Compile(`^[1-9]\d{0,2}(\.\d{3})+(,\d*)?$`),
}

func otherMark(mark byte) byte { return '.' + ',' - mark }

// mark returns the decimal mark of a number, or 0 if it has no point or comma. In "1,234", it is not sure.
func (n number) mark() (mark byte, sure bool) {
	i := strings.LastIndexAny(n.digits, ".,")
	if i < 0 {
		return 0, false
	}
	mark = n.digits[i]
	if strings.IndexByte(n.digits, mark) < i {
		return otherMark(mark), true
	}
	return mark, len(n.digits) != i+4 || i == 0 || i > 3 || n.digits[0] == '0'
}

func (n number) value(mark byte) (float64, bool) {
	digits := n.digits
	if strings.IndexByte(digits, otherMark(mark)) >= 0 {
		if !grouped[mark].MatchString(digits) {
			return 0, false
		}
		digits = strings.ReplaceAll(digits, string(otherMark(mark)), "")
	}
	f, err := strconv.ParseFloat(strings.Replace(digits, ",", ".", 1), 64)
	return f, err == nil
}

// decimalMark finds the decimal mark of a column. "1.234" is a fraction, unless the table has
// semicolons, or most numbers with its unit are whole.
func decimalMark(cells []cell, semicolons bool, o Options) (byte, error) {
	if o.Decimal != "" {
		return map[string]byte{"point": '.', "comma": ','}[o.Decimal], nil
	}
	var open *cell
	whole := map[string]int{} // by unit: whole numbers minus the others
	for i := range cells {
		switch mark, sure := cells[i].mark(); {
		case sure:
			return mark, nil
		case mark == 0:
			whole[cells[i].unit]++
		default:
			whole[cells[i].unit]--
			if open == nil || mark == ',' && !strings.Contains(open.digits, ",") {
				open = &cells[i]
			}
		}
	}
	ambiguous := open != nil && (semicolons || whole[open.unit] > 0 || strings.Contains(open.digits, ","))
	if ambiguous {
		return 0, fmt.Errorf("line %d: %q can be a fraction or have thousands: %s", open.line, open.digits+open.unit, o.Ask("decimal", "point (as in 1,234.5) or comma (as in 1.234,5)"))
	}
	return '.', nil
}
