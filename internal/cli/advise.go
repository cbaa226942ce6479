package cli

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/advise"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/program"
	"lockchaos/workloads/workload"
)

type adviseFlags struct {
	on, format, file string
	lock             string
	trials           int
	answers          map[string]*string // the answers of the user, by the flag of the question
}

const adviseHelp = `advise tells you whether a lock is enough for your use case, and what to use if it is not. It runs a built-in example of your case twice: with the lock alone, and with the guard that protects the data, such as a unique key.

If you name no case, advise asks you to choose one. If no case fits, it asks a few questions. You can also answer those questions with flags.

The cases are:`

func adviseCommand() *cobra.Command {
	f := adviseFlags{answers: map[string]*string{}}
	cmd := &cobra.Command{
		Use:   "advise [case]",
		Short: "Find out whether a lock is enough for your use case",
		Long:  adviseHelp + advise.List() + seeManual("choose"),
		Example: `  chaos advise
  chaos advise payment --format markdown
  chaos advise payment --lock redlock
  chaos advise --breaks yes --atomic no --token yes --on local`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(); err != nil {
				return exit.Usage(err)
			}
			advice, cases, err := f.find(cmd.Context(), args, cmd.OutOrStdout())
			if err != nil {
				return exit.Usage(err)
			}
			if advice != "" {
				fmt.Fprintln(cmd.OutOrStdout(), advice)
			}
			if len(cases) == 0 {
				return nil
			}
			return f.advise(cmd.Context(), cases, cmd.OutOrStdout())
		},
	}
	for _, q := range advise.Questions {
		f.answers[q.Flag] = cmd.Flags().String(q.Flag, "", q.Asks+" (yes or no)")
	}
	cmd.Flags().StringVar(&f.on, "on", scenario.Simulation, "where to run the case: sim (a simulation, needs no servers) or local (real servers on this machine)")
	cmd.Flags().StringVar(&f.lock, "lock", "", "the lock to test: a built-in lock such as redlock or sentinel, or with --on local the command of your own lock (default: one Redis)")
	cmd.Flags().IntVar(&f.trials, "trials", 20, "how many runs to make with the lock alone, and again with the recommended guard")
	cmd.Flags().StringVar(&f.format, "format", "terminal", "the format of the output: terminal, or markdown for a page with pictures")
	cmd.Flags().StringVarP(&f.file, "output", "o", "", "with --format markdown: the file for the page; its pictures are saved beside it (default: advise-CASE.md)")
	return cmd
}

func (f adviseFlags) check() error {
	switch {
	case !slices.Contains([]string{scenario.Simulation, scenario.Local}, f.on):
		return fmt.Errorf("--on %q: expected sim or local", f.on)
	case f.trials < 1 || f.trials > experiment.MaxTrials:
		return fmt.Errorf("--trials %d: expected 1 to %d", f.trials, experiment.MaxTrials)
	case !slices.Contains([]string{"terminal", "markdown"}, f.format):
		return fmt.Errorf("--format %q: expected terminal or markdown", f.format)
	case f.file != "" && f.format != "markdown":
		return errors.New("--output needs --format markdown")
	case f.file != "" && filepath.Ext(f.file) != ".md":
		return fmt.Errorf("--output %q: expected a file that ends in .md", f.file)
	}
	if _, err := os.Stat(filepath.Dir(f.file)); err != nil {
		return fmt.Errorf("--output %q: %w", f.file, err)
	}
	return nil
}

// find returns the named case, or the advice and the cases to which the answers lead. On a
// terminal, it asks for missing answers.
func (f adviseFlags) find(ctx context.Context, args []string, out io.Writer) (string, []advise.Case, error) {
	given := map[string]string{}
	for flag, answer := range f.answers {
		if *answer != "" {
			given[flag] = *answer
		}
	}
	if len(args) > 0 {
		if len(given) > 0 {
			return "", nil, errors.New("name a case or answer the questions, not both")
		}
		c, err := advise.Find(args[0])
		return "", []advise.Case{c}, err
	}
	p := advise.Person{Out: out}
	if term.IsTerminal(int(os.Stdin.Fd())) {
		p.In = bufio.NewScanner(os.Stdin)
		// A signal does not interrupt the wait for the user's answer, so exit the program.
		defer context.AfterFunc(ctx, func() { os.Exit(exit.Finish(context.Cause(ctx))) })()
	}
	advice, cases, err := p.Lead(given)
	if errors.Is(err, advise.ErrNobody) {
		err = fmt.Errorf("%w, and standard input is not a terminal: name a case, as in chaos advise payment, or answer with flags:%s", err, flagsOfQuestions())
	}
	return advice, cases, err
}

func flagsOfQuestions() string {
	s := ""
	for _, q := range advise.Questions {
		s += fmt.Sprintf("\n  --%-10s %s", q.Flag, q.Asks)
	}
	return s
}

// advise runs the first case, and prints the answer.
func (f adviseFlags) advise(ctx context.Context, cases []advise.Case, out io.Writer) error {
	a, wrong := f.measure(ctx, cases[0])
	if a == nil {
		return wrong
	}
	a.Also = cases[1:]
	if f.format == "terminal" {
		d := a.Document()
		d.Blocks = append(d.Blocks, document.Paragraph{Text: "--format markdown writes a page with pictures."})
		return errors.Join(d.Terminal(out, document.Screen, show.Columns(out)), wrong)
	}
	if f.file == "" {
		f.file = "advise-" + a.Name + ".md"
	}
	dir, name := filepath.Split(f.file)
	var pictures []advise.Picture
	err := show.Save(nil, f.file, func(w io.Writer) (err error) {
		pictures, err = a.Markdown(w, strings.TrimSuffix(name, ".md"))
		return err
	})
	saved := f.file
	for _, p := range pictures {
		file := filepath.Join(dir, p.Name)
		saved += ", " + file
		err = errors.Join(err, show.SaveBytes(file, []byte(p.SVG)))
	}
	if err == nil {
		_, err = fmt.Fprintf(out, "saved: %s\n", saved)
	}
	return errors.Join(err, wrong)
}

// scenarioOf returns the scenario of a case, with the lock of --lock.
func (f adviseFlags) scenarioOf(c advise.Case) (*scenario.Scenario, error) {
	if f.lock == "" {
		return scenario.NewCatalogue(scenarios.Files).Get(c.Scenario)
	}
	what, err := findWithLock([]string{c.Scenario}, f.on, f.lock)
	if err != nil {
		return nil, err
	}
	s := what.scenarios[0]
	if s.Lock.Topology().Service == cluster.KindPostgres {
		return nil, fmt.Errorf("--lock %q: this lock has no lease, so a pause cannot end it. A lost connection does, and the advice stays the same. "+
			"Leave out --lock, or see it fail: chaos run single/reset-links --lock %s", f.lock, f.lock)
	}
	return s, nil
}

// measure runs a case with the lock alone and with the right form of protection. If the runs
// contradict the guide, it returns an answer and an error.
func (f adviseFlags) measure(ctx context.Context, c advise.Case) (*advise.Answer, error) {
	s, err := f.scenarioOf(c)
	if err != nil {
		return nil, exit.Usage(err)
	}
	dir, err := os.MkdirTemp("", "lockchaos-advise-*")
	if err != nil {
		return nil, exit.Harness(err)
	}
	args := []string{"run", c.Scenario, "--on", f.on, "--guard", strings.Join(c.Guards(), ","), "--trials", fmt.Sprint(f.trials)}
	repeat := program.Name() + " " + strings.Join(args, " ")
	if f.lock != "" {
		args, repeat = append(args, "--lock", f.lock), repeat+" --lock "+program.Quote(f.lock)
	}
	if f.on == scenario.Local {
		fmt.Fprintln(os.Stderr, "Running the case on real servers. This can take a minute.")
	}
	var out bytes.Buffer
	err = supervise(ctx, append(args, "--results", dir), &out)
	var e *exit.Error
	if errors.As(err, &e) && !slices.Contains([]int{results.ExitUnexpected, results.ExitInconclusive, results.ExitAvailability}, e.Code) {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	runs, rerr := show.Digest([]string{dir})
	if rerr != nil {
		return nil, errors.Join(rerr, os.RemoveAll(dir))
	}
	a := advise.NewAnswer(c, runs)
	a.Command, a.Lock = repeat, f.lock
	if f.on == scenario.Local && hasCosts(s.Lock) {
		if err := measureCosts(ctx, a, s.WithoutFaults()); err != nil {
			return nil, errors.Join(err, os.RemoveAll(dir))
		}
	}
	if a.Proven {
		return a, os.RemoveAll(dir)
	}
	return a, exit.With(results.ExitUnexpected, fmt.Errorf("the runs did not confirm this advice: the evidence is in %s", dir))
}

// hasCosts reports whether runner.Run.Price can use the lock: a built-in client of fixed Redis nodes.
func hasCosts(l scenario.Lock) bool {
	system, err := locks.Find(l.System)
	return err == nil && len(l.Command) == 0 && system.Service == "" && l.Topology().Sentinels == 0
}

// measureCosts measures the cost of each form of protection on real servers.
func measureCosts(ctx context.Context, a *advise.Answer, s *scenario.Scenario) error {
	machine, err := local.Open(ctx)
	if err != nil {
		return exit.Harness(err)
	}
	defer machine.Close()
	s.Hosts = advise.Rivals
	for i, guard := range a.Guards() {
		run := runner.Run{Name: "cost", World: scenario.Local, Scenario: s, Guard: guard, Logs: machine.Dir()}
		free := a.Question == "atomic" && guard != workload.None
		if a.Rows[i].Cost, err = run.Price(ctx, runner.WorldOf(machine.Up), advise.Jobs, free); err != nil {
			return exit.Harness(err)
		}
	}
	return nil
}
