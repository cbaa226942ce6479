package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/program"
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
		examples, _, _ = strings.Cut(examples, "\n\nFlags")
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

func TestHelpOfHammerIsShortAndLeavesTheFaultsToList(t *testing.T) {
	hammer, _, _ := root().Find([]string{"hammer"})
	help := printedHelp(t, hammer)
	if n := strings.Count(help, "\n"); n > 125 {
		t.Errorf("hammer --help has %d lines", n)
	}
	if before, _, _ := strings.Cut(help, "\n  --faults "); strings.Count(before, "\n") > 24 {
		t.Errorf("--faults is not on the first screen:\n%s", help)
	}
	list := strings.Join(strings.Fields(listFaults(helpWidth)), " ")
	for _, f := range catalogue.WithDatabase() {
		if !strings.Contains(list, f.Name+" "+f.About) {
			t.Errorf("list faults does not describe %s", f.Name)
		}
	}
}

func TestEachFlagIsInOneGroup(t *testing.T) {
	for name, groups := range flagGroups {
		cmd, _, err := root().Find([]string{name})
		if err != nil {
			t.Fatal(err)
		}
		var grouped []string
		for _, g := range groups {
			grouped = append(grouped, strings.Fields(g.names)...)
		}
		if slices.Sort(grouped); !slices.Equal(grouped, flagNames(cmd)) {
			t.Errorf("%s has the flags %q, but its groups have %q", name, flagNames(cmd), grouped)
		}
	}
}

// Two flags with the same description are one flag under two names, even if nobody has listed them as synonyms.
func TestEachFlagOfAnotherCommandGetsAHint(t *testing.T) {
	all := slices.DeleteFunc(slices.Clone(root().Commands()), func(c *cobra.Command) bool { return c.Hidden })
	for _, cmd := range all {
		own := flagNames(cmd)
		for _, other := range all {
			for _, typed := range slices.DeleteFunc(flagNames(other), func(name string) bool { return slices.Contains(own, name) }) {
				hint := flagHint(cmd, typed)
				isRight := strings.Contains(hint, "did you mean") || strings.Contains(hint, " "+other.Name())
				if i := slices.IndexFunc(own, func(name string) bool { return cmd.Flag(name).Usage == other.Flag(typed).Usage }); i >= 0 {
					isRight = strings.HasSuffix(hint, " --"+own[i]+"?")
				}
				if !isRight {
					t.Errorf("%s --%s, which %s has, gets the hint %q", cmd.Name(), typed, other.Name(), hint)
				}
			}
		}
	}
}
