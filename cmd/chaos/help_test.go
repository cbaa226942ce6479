package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"lockchaos/internal/golden"
	"lockchaos/internal/program"
)

// withChildren returns a command and all visible commands below it.
func withChildren(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, c := range cmd.Commands() {
		if !c.Hidden {
			all = append(all, withChildren(c)...)
		}
	}
	return all
}

// fullRoot is root with the commands that cobra adds when it runs.
func fullRoot() *cobra.Command {
	cmd := root()
	cmd.InitDefaultHelpCmd()
	cmd.InitDefaultCompletionCmd()
	return cmd
}

// printedHelp returns the output of --help.
func printedHelp(t *testing.T, cmd *cobra.Command) string {
	t.Helper()
	var out strings.Builder
	cmd.InitDefaultHelpFlag()
	cmd.InitDefaultVersionFlag()
	cmd.SetOut(&out)
	if err := cmd.Help(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestHelpFitsATerminal(t *testing.T) {
	for _, cmd := range withChildren(fullRoot()) {
		for line := range strings.SplitSeq(printedHelp(t, cmd), "\n") {
			if n := utf8.RuneCountInString(line); n > 80 {
				t.Errorf("%s --help has a line of %d columns: %s", cmd.CommandPath(), n, line)
			}
		}
	}
}

func TestHelpBeginsWithHammerAndVersus(t *testing.T) {
	help := printedHelp(t, fullRoot())
	if !regexp.MustCompile(`chaos \[command\]\n\n.*:\n  hammer .*\n  versus `).MatchString(help) {
		t.Errorf("the first group is another:\n%s", help)
	}
}

var shellWord = regexp.MustCompile(`"[^"]*"|'[^']*'|#.*|\S+`)

// The examples are read as they are printed, so this also tests their wrapping.
func TestHelpExamplesAreAccepted(t *testing.T) {
	for _, cmd := range withChildren(root()) {
		_, examples, _ := strings.Cut(printedHelp(t, cmd), "\nExamples:\n")
		examples, _, _ = strings.Cut(examples, "\n\nFlags:")
		if (examples == "") != (cmd.Example == "") {
			t.Errorf("%s --help does not print its examples", cmd.Name())
		}
		for line := range strings.Lines(strings.ReplaceAll(examples, "\\\n", "")) {
			if err := accepts(line); err != nil {
				t.Errorf("%s: %v", strings.TrimSpace(line), err)
			}
		}
	}
}

// accepts parses the flags and arguments of one line of a shell, and runs nothing.
func accepts(line string) error {
	var words []string
	for _, word := range shellWord.FindAllString(line, -1) {
		if word[0] != '#' {
			words = append(words, strings.Trim(word, `"'`))
		}
	}
	if words == nil {
		return nil
	}
	if words[0] != program.Name() {
		return fmt.Errorf("%s is not this program", words[0])
	}
	cmd, args, err := root().Find(words[1:])
	if err != nil {
		return err
	}
	if err := cmd.ParseFlags(args); err != nil {
		return err
	}
	if err := cmd.ValidateRequiredFlags(); err != nil {
		return err
	}
	return cmd.ValidateArgs(cmd.Flags().Args())
}

const commandsHead = `# Reference: commands

<!-- Made from the help of the commands by "make names". -->

This page has the help of every command, as ` + "`./chaos COMMAND --help`" + ` prints it. [How it works](how.md#words) defines words such as worker, lease, guard and fence.
`

// manualLine matches the result of seeManual, which depends on where the program is installed.
var manualLine = regexp.MustCompile(`\n\nManual: .*?([\w-]+\.md).*$`)

func TestCommandsPage(t *testing.T) {
	var page strings.Builder
	page.WriteString(commandsHead)
	for _, cmd := range withChildren(fullRoot()) {
		if cmd.HasParent() && cmd.GroupID == "" { // cobra's own commands
			continue
		}
		manual := manualLine.FindStringSubmatch(cmd.Long)
		cmd.Long = manualLine.ReplaceAllString(cmd.Long, "")
		fmt.Fprintf(&page, "\n## %s\n\n```text\n%s```\n", cmd.CommandPath(), printedHelp(t, cmd))
		if manual != nil {
			fmt.Fprintf(&page, "\nRead more in [%s](%[1]s).\n", manual[1])
		}
	}
	golden.Check(t, "../../docs/commands.md", page.String())
}
