package failure

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/cli/git"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/redact"
)

// This file packs and unpacks the damage that chaos app --twice has found.

// ChooseApp returns path if it is a result of chaos app, or the only failed part of a suite if that is one. Otherwise it
// returns "".
func ChooseApp(path string) (dir string, err error) {
	if !resultstore.IsResult(path) {
		return "", nil
	}
	r := resultstore.Open(path)
	if r.Kind == results.KindApp {
		return path, nil
	}
	failed := lists.Where(r.Leaves(), func(p *results.Result) bool { return p.Status() == results.Failed })
	switch {
	case len(failed) == 0 || !slices.ContainsFunc(failed, func(p *results.Result) bool { return p.Kind == results.KindApp }):
		return "", nil
	case len(failed) > 1:
		dirs := lists.Map(failed, func(p *results.Result) string { return p.Dir })
		return "", fmt.Errorf("%s has %d failed tests, name one of them:\n%s", path, len(failed), strings.Join(dirs, "\n"))
	}
	return failed[0].Dir, nil
}

// DamageOfApp returns the result of chaos app in dir, and its stop with damage in one experiment. For "", that is the
// first such stop.
func DamageOfApp(dir, fault string) (*app.Comparison, app.Stop, error) {
	c, err := app.OpenComparison(dir)
	switch {
	case err != nil:
	case c == nil:
		err = fmt.Errorf("%s is a result of chaos app without --twice, which has no single step to repeat: run the test again with --only", dir)
	case len(c.Damages()) == 0:
		err = fmt.Errorf("%s has no failure", dir)
	case c.Call == nil:
		err = fmt.Errorf("%s lacks its call, because an earlier release has saved it: run the test again", dir)
	case c.Commit != "" && !git.IsCommit(c.Commit):
		err = fmt.Errorf("%s: the commit %.200q is no ID of a commit", app.File, c.Commit)
	case c.Folder != "" && !filepath.IsLocal(c.Folder):
		err = fmt.Errorf("%s: the folder %.200q leads out of the project", app.File, c.Folder)
	}
	if err != nil {
		return nil, app.Stop{}, err
	}
	names := lists.Map(c.Damages(), func(s app.Stop) string { return string(s.Fault) })
	at := slices.IndexFunc(names, func(name string) bool { return fault == "" || name == fault })
	if at < 0 {
		return nil, app.Stop{}, input.BadValue("incident", "%q%s", fault, nearest.Instead(fault, names))
	}
	return c, c.Damages()[at], nil
}

// PackApp packs the damage of one experiment of the result in dir. fault is as in DamageOfApp.
func PackApp(ctx context.Context, dir, fault string, extras Extras) (*Packed, error) {
	if extras.Include != nil {
		return nil, errors.New("--include needs an adapter: the replay of an application runs the receiver's clone")
	}
	started := resultstore.Open(dir).Started // it also recalls the values that the job has sent
	c, damage, err := DamageOfApp(dir, fault)
	if err != nil {
		return nil, err
	}
	data, err := json.MarshalIndent(c.ForFailureFile(damage), "", "\t")
	if err != nil {
		return nil, err
	}
	if clone := git.Around(ctx, dir); clone != "" && clone != "/" && c.Folder != "" { // the receiver's clone lies elsewhere
		data = bytes.ReplaceAll(data, []byte(clone+"/"), []byte(relative("/"+c.Folder, "/")+"/"))
	}
	if data, err = redact.File(app.File, data); err != nil {
		return nil, err
	}
	var public app.Comparison
	var report bytes.Buffer
	if err := json.Unmarshal(data, &public); err != nil {
		return nil, err
	}
	if err := public.Write(&report, "markdown", "", 0); err != nil {
		return nil, err
	}
	files := map[string]content{path.Join(runFolder, app.File): {data: data}, reportFile: {data: report.Bytes()}}
	p := &Packed{Files: entries(files), Notes: notesOfApp(&public, c)}
	x := index{Format: format, Version: version, Kind: results.KindApp, Files: p.Files, Commit: c.Commit, Dirty: c.Dirty, Folder: c.Folder}
	list, _ := json.MarshalIndent(x, "", "\t") // texts and numbers always have a JSON form
	files[indexFile] = content{data: append(list, '\n')}
	p.Zip, err = compress(files, started)
	return p, err
}

// notesOfApp tell the sender what the file has of the whole result, and what the receiver needs.
func notesOfApp(packed, whole *app.Comparison) []string {
	fault := packed.Stops[0].Fault
	all := []string{
		fmt.Sprintf("A replay repeats the experiment %s of: %s", fault, packed.CallLine()),
		"Of your application's data, the file has at most the values that differ. It has none of your environment variables.",
	}
	if slices.ContainsFunc(packed.Call, func(arg string) bool { return strings.Contains(arg, redact.Mark) }) {
		all = append(all, "The file lacks the values of your commands, so a replay needs --value. To pack the values, add --show-values.")
	}
	if others := lists.Where(whole.Damages(), func(s app.Stop) bool { return s.Fault != fault }); len(others) > 0 {
		flags := lists.Map(others, func(s app.Stop) string { return "--incident " + string(s.Fault) })
		all = append(all, "To pack the other damage of this result, add "+plural.List(flags, "or")+".")
	}
	if whole.Commit == "" || whole.Dirty {
		return append(all, "The failure file does not contain your code, and some of that code is uncommitted. Commit it, and run the test again.")
	}
	return append(all, "The failure file does not contain your code. A replay needs a built clone with the commit "+whole.Commit+".")
}

// IsOfApp reports whether Run is a result of chaos app.
func (o *Opened) IsOfApp() bool { return o.index.Kind == results.KindApp }

// adoptApp makes a whole result of the packed damage.
func (o *Opened) adoptApp() error {
	c, _, err := DamageOfApp(o.Run, "")
	if err != nil {
		return err
	}
	r := app.Heading(c.Command, true)
	r.Started, r.Commit, r.Clean = time.Now(), c.Commit, c.Commit != "" && !c.Dirty
	if r.Dir, err = results.NewBatch(o.Root, r.Started); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(o.Run), c.Save(r.Dir)); err != nil {
		return err
	}
	o.Run = r.Dir
	_, err = resultstore.End(r, results.ExitUnexpected, "")
	return err
}
