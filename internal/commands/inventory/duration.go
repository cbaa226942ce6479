package inventory

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/text/lazy"
)

var (
	identifier = lazy.Compile(`^(?:(?:self|this|cls|static|\$this)(?:\.|::|->))?(\$?[A-Za-z_]\w*)$`)
	number     = lazy.Compile(`^(\d[\d_]*(?:\.\d+)?)[lLdf]?$`)
	// The groups of these patterns are an amount and a unit, in the order of their names.
	unitThenAmount = lazy.Compile(`^(?:\w+\.)*(?:Duration\.of|TimeSpan\.From|timedelta\()([A-Za-z]+)\s*[(=]([^()]+)\)$`)
	amountThenUnit = lazy.Compile(`^([\d_]+)\.([a-z]+)$`)
	units          = map[string]time.Duration{
		"milli": time.Millisecond, "millisecond": time.Millisecond, "second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": 24 * time.Hour,
	}
)

// unitOf returns the length of a unit such as TimeUnit.SECONDS or time.Minute, or 0.
func unitOf(name string) time.Duration {
	return units[strings.TrimSuffix(strings.ToLower(name[strings.LastIndexByte(name, '.')+1:]), "s")]
}

// valueOf returns the value of a name that the file assigns exactly once, and any other expression as it is.
func (x *site) valueOf(expression string) string {
	m := identifier.FindStringSubmatch(expression)
	if m == nil || x.isParameter(m[1]) {
		return expression
	}
	name := regexp.QuoteMeta(m[1])
	changes := regexp.MustCompile(`(?:^|[^\w$])`+name+`\s*(?::\s*\w+\s*| [\w.]+ )?[-+*/:|]?=[^=>]`).FindAllStringIndex(x.code, 2)
	if len(changes) != 1 {
		return expression
	}
	at := changes[0][1] - 1
	before := x.code[x.line[x.row(at)]:at]
	local := x.scopeOf(at)
	injected := strings.Contains(x.annotated(x.row(at), indentOf(x, at)), "@Value")
	if strings.ContainsAny(before, "(,") || strings.ContainsAny(before[len(before)-2:], "-+*/|") || injected || local.name != "" && local.from != x.in.from {
		return expression
	}
	value, _, _ := strings.Cut(lineAfter(x.text, at), ";")
	return strings.TrimSpace(value)
}

func indentOf(x *site, at int) int {
	width, _ := x.indent(x.row(at))
	return width
}

func (x *site) isParameter(name string) bool {
	return x.in.name != "" && x.declare(x.in).declared[name] != ""
}

// duration returns the time that an expression stands for, or 0. unit is the unit of a plain number.
func (x *site) duration(expression string, unit time.Duration) time.Duration {
	expression = x.valueOf(expression)
	if text := strings.Trim(expression, `"'`); text != expression {
		if d, err := time.ParseDuration(strings.TrimPrefix(strings.ToLower(text), "pt")); err == nil {
			return d
		}
		expression = text
	}
	if m := unitThenAmount.FindStringSubmatch(expression); m != nil {
		expression, unit = m[2], unitOf(m[1])
	} else if m := amountThenUnit.FindStringSubmatch(expression); m != nil {
		expression, unit = m[1], unitOf(m[2])
	}
	factors := strings.Split(expression, "*")
	if len(factors) > 5 {
		return 0
	}
	amount := 1.0
	for _, factor := range factors {
		factor = x.valueOf(strings.TrimSpace(factor))
		m := number.FindStringSubmatch(factor)
		switch {
		case m != nil:
			n, _ := strconv.ParseFloat(strings.ReplaceAll(m[1], "_", ""), 64) // too large a number gives infinity
			amount *= n
		case strings.HasPrefix(factor, "time."):
			unit = unitOf(factor)
		default:
			return 0
		}
	}
	if total := amount * float64(unit); total < 1e18 {
		return time.Duration(total)
	}
	return 0
}
