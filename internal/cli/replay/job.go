package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"lockchaos/internal/cli/appcall"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/git"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

// Job repeats the damage that chaos app --twice has saved in dir. It runs the code of the working tree, which the user
// has built, so that the same call also checks a fix.
func (r *Replay) Job(ctx context.Context, dir string, values []string, own appcall.OwnServers) error {
	saved, damage, err := failure.DamageOfApp(dir, "")
	if err != nil {
		return exit.Usage(err)
	}
	call, redis := own.WithoutServers(saved.Call)
	if call, err = r.withValues(call, values); err != nil {
		return exit.Usage(err)
	}
	o, err := appcall.Parse(call)
	if err != nil {
		return exit.Usage(fmt.Errorf("%s: the saved call is wrong: %w", r.Source, err))
	}
	source, err := filepath.Abs(r.Source) // the working folder changes
	if clone := git.Around(ctx, "."); err == nil && clone != "" && saved.Folder != "" {
		err = os.Chdir(filepath.Join(string(clone), saved.Folder))
	}
	if err != nil {
		return exit.Usage(fmt.Errorf("%w: replay it in a clone of the sender's repository", err))
	}
	if err := (hostcmd.Origin{Saved: source, Yes: r.Yes}).Admit(ctx, appcall.Command(call)); err != nil {
		return exit.Usage(err)
	}
	fmt.Fprintln(r.Out, codeLine(saved))
	fmt.Fprintln(r.Out, "The environment was not recorded. Set the variables that the job needs, and start the mocks of its services.")
	now, err := o.Repeat(ctx, damage, own, redis, r.Out)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.Out, "\n%s\n", now.Conclusion())
	switch again := now.DamageIn(damage.Fault); {
	case again != nil && (again.At == damage.At || redact.Value(again.At) == damage.At):
		fmt.Fprintln(r.Out, "the damage is still there, at the saved step")
		return nil
	case again != nil:
		fmt.Fprintln(r.Out, "the damage is still there, but at another step than the saved one:", clean.Line(damage.At, 200))
		return nil
	case now.Verdict == app.NoDamage:
		fmt.Fprintf(r.Out, "the damage is gone: no step of the experiment %s shows it with this code and this environment\n", damage.Fault)
		fmt.Fprintln(r.Out, "Other experiments may still show damage, so repeat the whole test:", saved.CallLine())
		return exit.Quietly(results.ExitUnexpected)
	}
	return inconclusive(errors.New("the replay does not show whether the damage is still there"))
}

// withValues puts the user's values into a redacted call.
func (r *Replay) withValues(call, values []string) ([]string, error) {
	n := 0
	named := redact.Filled(call, func() string { n++; return fmt.Sprint("$VALUE", n) })
	if len(values) != n {
		again := r.line()
		for i := range n {
			again += fmt.Sprintf(` --value "${VALUE%d?}"`, i+1)
		}
		return nil, fmt.Errorf("--value: got %s, but the saved call lacks %d:\n  %s\nPut each into its variable, and run:\n  %s\nOr ask the sender to pack the result with --show-values",
			plural.Count(len(values), "value"), n, clean.Line(program.Line(appcall.Command(named)), 4000), again)
	}
	n = 0
	call = redact.Filled(call, func() string { n++; return values[n-1] })
	command := call[slices.Index(call, "--")+1:]
	for i, arg := range call { // a pattern of --lock or --ignore may have a value of the command or of the environment
		var lacking []string
		if call[i], lacking = redact.WithValues(arg, command); lacking != nil {
			return nil, fmt.Errorf("%s contains the value of %s, which the file lacks. Set it, and replay again", clean.Line(arg, 200), clean.Line(plural.List(lacking, "and"), 200))
		}
	}
	return call, nil
}

// codeLine says whether the working tree is that of the saved test.
func codeLine(saved *app.Comparison) string {
	head, isClean := git.Head()
	switch {
	case saved.Commit == "":
		return "The saved test names no commit. The replay runs the code in this folder."
	case head != saved.Commit:
		return fmt.Sprintf("The saved test ran at the commit %s. The replay runs your working tree, which is at %s.", saved.Commit, cmp.Or(head, "no commit"))
	case saved.Dirty || !isClean:
		return "Your working tree is at the saved commit " + head + ", but it or the sender's has uncommitted changes."
	}
	return "Your working tree is at the saved commit " + head + ". The replay builds nothing."
}
