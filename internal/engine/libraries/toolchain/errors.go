package toolchain

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// failure is the error of a tool.
type failure struct {
	tool, output string
	exit         error
}

func (f *failure) Error() string { return f.tool + ": " + cause(f.output, f.exit) }

// outputOf returns all that a failed tool has printed, or "".
func outputOf(err error) string {
	if f, ok := errors.AsType[*failure](err); ok {
		return f.output
	}
	return ""
}

// withRemedy adds a line to the error of a tool. Any other error, such as an interrupt, needs none.
func withRemedy(err error, format string, args ...any) error {
	if _, ok := errors.AsType[*failure](err); !ok {
		return err
	}
	return fmt.Errorf("%w\n%s", err, fmt.Sprintf(format, args...))
}

// refusal matches the status by which a registry asks for a login.
const refusal = `(?:^|[\s:E])40[137](?:[\s,)]|$)`

var needsLogin = regexp.MustCompile(refusal)

// notFetched is the error for a failed download. settings says where the user names the registry.
func notFetched(err error, settings string) error {
	if needsLogin.MatchString(outputOf(err)) {
		return withRemedy(err, "The registry refuses the request. Check its login in %s.", settings)
	}
	return withRemedy(err, "Check that this version exists, and that the registry in %s can be reached.", settings)
}

var (
	colour    = regexp.MustCompile("\x1b\\[[0-9;]*m")
	errorLine = regexp.MustCompile(`(?i)error\b|` + refusal)
	// noise matches the lines of progress, and the advice that tools print after each error.
	noise = regexp.MustCompile(`^(go: (downloading|finding|found)|#|npm (error|ERR!)( code| A complete log| notarget (In most|a package)|$)|\[ERROR\]( (To see|Re-run|For more|\[Help|->)|$))`)
	// javacSymbol matches an error of javac up to the name that it misses, which is three lines further down.
	javacSymbol = regexp.MustCompile(`cannot find symbol\n.*\n.*\n\s*symbol:\s*`)
	// addressLogin matches the user and password in an address of the user's registry.
	addressLogin = regexp.MustCompile(`://[^/@\s]+@`)
)

// cause picks the lines of a tool's output that say why it failed.
func cause(output string, exit error) string {
	const maxLines, head, tail = 3, 150, 300
	var lines []string
	output = javacSymbol.ReplaceAllString(output, "cannot find the ")
	for line := range strings.Lines(addressLogin.ReplaceAllString(colour.ReplaceAllString(output, ""), "://")) {
		line = strings.TrimSpace(line)
		if len(line) > head+tail { // Maven names the root cause last
			line = strings.ToValidUTF8(line[:head]+" … "+line[len(line)-tail:], "")
		}
		if line != "" && !noise.MatchString(line) {
			lines = append(lines, line)
		}
	}
	if slices.ContainsFunc(lines, errorLine.MatchString) {
		lines = slices.DeleteFunc(lines, func(line string) bool { return !errorLine.MatchString(line) })
	}
	if len(lines) == 0 {
		return exit.Error()
	}
	return strings.Join(lines[:min(len(lines), maxLines)], "\n  ")
}

// misfit is the error for a version against which the host does not compile or start.
func misfit(err error) error {
	return fmt.Errorf("our adapter does not support this version. Use a newer version, or edit the adapter that chaos init writes. %w", err)
}

// otherVersion is the error for a package manager that took a version as a pattern.
func otherVersion(p Package, got string) error {
	return fmt.Errorf("%s has no version %s: the nearest is %s, so ask for that", p.Name, p.Version, got)
}
