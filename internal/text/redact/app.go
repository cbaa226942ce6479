package redact

import (
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// This file redacts a call of chaos app, whose flags have lines for the shell and the addresses of servers.

func isAppCall(args []string) bool { return len(args) > 0 && args[0] == "app" }

var (
	// plainStart matches the first words of a line, as far as a shell takes them literally.
	plainStart = lazy.Compile(`^(?:[\w@%+=:,./{}-]+(?: +|$))*`)
	// localService matches a value of --through that has only a port of this machine.
	localService = words(`\w+=(?:[a-z]+://)?(?:localhost|127\.0\.0\.1|\[::1\]):\d+/?`)
	// ourPlaces matches a value of --env that has only what chaos fills in.
	ourPlaces = words(`\w+=(?:redis|postgres|(?:[a-z+:]+\d?://)?(?:\{\w+\}|[:@/])+\d?)`)
)

// appCall is Call for chaos app. Each value becomes one Mark, so that the values can be put back as they are.
func appCall(args []string) []string {
	if areShown.Load() {
		return args
	}
	end := slices.Index(append(slices.Clip(args), "--"), "--")
	public := slices.Clone(args[:end])
	for i, arg := range public {
		flag, value, _ := strings.Cut(arg, "=")
		switch flag {
		case "--setup", "--reset", "--check", "--serve":
			value = shellLine(value)
		case "--redis", "--postgres":
			addForms(ofAdapter, formsOf(flag, value)...)
			value = Mark
		case "--through", "--env":
			if name, secret, _ := strings.Cut(value, "="); !localService.MatchString(value) && !ourPlaces.MatchString(value) {
				addForms(ofAdapter, formsOf(name, secret)...)
				value = name + "=" + Mark
			}
		case "--lock", "--ignore":
			value = currentForms().redact(value)
		default:
			continue
		}
		public[i] = flag + "=" + value
	}
	if end == len(args) {
		return public
	}
	Learn(args[end+1:])
	return slices.Concat(public, []string{"--"}, Command(args[end+1:]))
}

// shellLine redacts a line for the shell. All that follows a quote, a variable or an operator is one value.
func shellLine(line string) string {
	start := plainStart.FindString(line)
	command, rest := strings.Fields(start), line[len(start):]
	Learn(command)
	public := Command(command)
	if rest != "" {
		addForms(ofAdapter, formsOf("line", rest)...)
		if len(command) > 0 {
			remember(command[0], append(Split(command), Word{Value: rest}))
		}
		public = append(public, Mark)
	}
	return strings.Join(public, " ")
}

// CallOnScreen is like Call for the content of a terminal, which keeps its values on the user's own machine.
func CallOnScreen(args []string) []string {
	if ScreenIsPublic() {
		return Call(args)
	}
	return args
}

// lacking matches a Mark, and also the bracket that makes it a placeholder.
var lacking = lazy.Compile(Mark + `\(?`)

// Filled returns a call of chaos app with next() in place of each value that Call has removed.
func Filled(args []string, next func() string) (filled []string) {
	for _, arg := range args {
		filled = append(filled, lacking.ReplaceAllStringFunc(arg, func(found string) string {
			if found != Mark {
				return found
			}
			return next()
		}))
	}
	return filled
}
