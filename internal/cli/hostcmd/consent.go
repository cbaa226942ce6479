package hostcmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/term"

	"lockchaos/internal/cli/failure"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/gate"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
)

// Origin says where the command of a host comes from. The zero value stands for the user's keyboard.
type Origin struct {
	Saved string // the path of the saved input
	Files string // lists the files that come with the command
	Yes   bool

	TypedServers bool // the flags for other machines are the user's, although the call repeats saved results
}

// Admit lets a command through the gate if it is ours, or if the user has typed it or agrees to it. The
// command will run in the working folder.
func (o Origin) Admit(ctx context.Context, command []string) error {
	switch {
	case failure.IsOurs(command):
	case gate.Inherited():
		return gate.Check(command)
	case o.Saved == "", o.Files == "" && (gate.Check(command) == nil || gate.Remembers(command, o.Saved)): // other files make it another program
	default:
		if err := o.ask(ctx, command); err != nil {
			return err
		}
	}
	gate.Admit(command)
	return nil
}

// AdmitScenarios admits the hosts of the scenarios that run in a world.
func (o Origin) AdmitScenarios(ctx context.Context, all []*scenario.Scenario, world string) error {
	for _, s := range all {
		if !s.RunsOn(world) {
			continue
		}
		from := o
		if o.Saved == "" && isSavedScenario(s) && !NamesCommand(s.ReplacementLock, s.Lock.Command) {
			from.Saved = s.File
		}
		if err := from.Admit(ctx, s.Lock.Command); err != nil {
			return err
		}
	}
	return nil
}

// NamesCommand reports whether a value of --lock stands for this command.
func NamesCommand(lock string, command []string) bool {
	l, err := scenario.ParseLock(lock)
	return err == nil && slices.Equal(l.Command, command)
}

// isSavedScenario tells the copy in a saved run from a file that the user has written.
func isSavedScenario(s *scenario.Scenario) bool {
	target, _ := filepath.EvalSymlinks(s.File) // a built-in scenario has none
	return slices.ContainsFunc([]string{s.File, target}, func(file string) bool {
		folder, name := filepath.Split(file)
		_, err := os.Stat(filepath.Join(folder, results.ManifestFile))
		return err == nil && (name == results.ScenarioFile || name == ShrunkFile)
	})
}

// ask shows a command, and returns an error unless the user agrees to it.
func (o Origin) ask(ctx context.Context, command []string) error {
	folder, err := os.Getwd()
	if err != nil {
		return err
	}
	words := make([]string, len(command))
	for i, word := range command {
		words[i] = wholeLine(program.Quote(word))
	}
	screen := clean.NewScreen(os.Stderr)
	fmt.Fprintf(screen, "%s names a command, which would run with your rights:\n  %s\n", wholeLine(o.Saved), strings.Join(words, " "))
	if o.Files != "" {
		fmt.Fprintf(screen, "It brings these files:\n%s", o.Files)
	} else {
		fmt.Fprintf(screen, "Its folder would be %s\n", wholeLine(folder))
	}
	if o.Yes {
		return nil
	}
	if !term.IsTerminal(int(os.Stdin.Fd())) {
		return errors.New("nothing ran. Read the command and its files, and add --yes if you trust them")
	}
	if o.Files != "" {
		fmt.Fprintf(screen, "You can read them in %s. ", wholeLine(folder))
	}
	fmt.Fprint(screen, "Run this command? [y/N] ")
	return awaitYes(ctx)
}

// wholeLine makes a stranger's text one harmless line, and cuts nothing.
func wholeLine(text string) string { return clean.Line(text, 2*len(text)+100) }

func awaitYes(ctx context.Context) error {
	answer := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(os.Stdin).ReadString('\n') // the end of the input means no
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case word := <-answer:
		if word == "y" || word == "yes" {
			return nil
		}
	}
	return errors.New("nothing ran")
}

// ShrunkFile is the name of the smaller scenario in the run directory.
const ShrunkFile = "shrunk.yaml"
