package failure

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cli/sources"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/input"
)

// Is reports whether a path is meant as a failure file, by its name or by its first bytes. One that was
// unzipped counts, too.
func Is(file string) bool {
	if unzippedAt(file) != "" {
		return true
	}
	if !input.IsFile(file) {
		return false
	}
	f, err := os.Open(file)
	if err != nil {
		return false
	}
	defer f.Close()
	head := make([]byte, 4)
	_, _ = io.ReadFull(f, head) // a shorter file does not match
	return string(head) == "PK\x03\x04" || filepath.Ext(file) == Extension
}

// Opened is a failure file in a temporary folder.
type Opened struct {
	// Root holds one batch, as a directory of results does. Run is the directory of its only run.
	Root, Run string
	// Host is the folder for the files of the host, which HostFiles lists. Restore fills it.
	Host      string
	HostFiles []Entry

	temporary string
	packed    map[string]content // the files of the host
	index     index
	// saved is the lock in the file, and lock the same with the values of the receiver.
	saved, lock lock
	// keys are those of the lock in the file. lackingInKeys names the values in them that the receiver has not given.
	keys, lackingInKeys []string
	incident            string
	programs            string        // the folder of the receiver's virtual environment, or ""
	versions            []string      // of the modules in the sender's Go adapter
	tree                *sources.Tree // nil if the adapter runs in a folder of which we do not know the sender's version
}

// Close removes the folder.
func (o *Opened) Close() { _ = os.RemoveAll(o.temporary) } // the system cleans up what remains

// Open unpacks the run of a failure file, and runs nothing. repeat replaces the command that the file suggests.
func Open(file, repeat string) (*Opened, error) {
	open := openZipped
	if unzippedAt(file) != "" {
		open = openUnzipped
	}
	o, err := open(file, repeat)
	if p, ok := errors.AsType[*fs.PathError](err); err == nil || ok && p.Path == file {
		return o, err
	}
	return nil, fmt.Errorf("%s: %w", file, err)
}

func openZipped(file, repeat string) (*Opened, error) {
	packed, err := maxPacked.ReadRegular(file)
	if err != nil {
		return nil, err
	}
	files, err := unzip(packed)
	if err != nil {
		return nil, err
	}
	return lay(files, repeat)
}

// content is a file in memory.
type content struct {
	data       []byte
	executable bool
	remark     string
}

// lay writes the run into a new temporary folder, and checks the run.
func lay(files map[string]content, repeat string) (_ *Opened, err error) {
	dir, err := os.MkdirTemp("", "lockchaos-failure-*")
	if err != nil {
		return nil, err
	}
	o := &Opened{temporary: dir, Root: filepath.Join(dir, "runs"), Host: filepath.Join(dir, hostFolder)}
	defer func() {
		if err != nil {
			o.Close()
			err = errors.New(strings.ReplaceAll(err.Error(), o.Run, runFolder))
		}
	}()
	o.Run = filepath.Join(dir, runFolder)
	if err := errors.Join(os.Mkdir(o.Run, 0o700), os.Mkdir(o.Host, 0o700)); err != nil {
		return nil, err
	}
	if err := o.write(files); err != nil {
		return nil, err
	}
	if o.index.Kind == results.KindApp {
		return o, o.adoptApp()
	}
	return o, o.adopt(repeat)
}

func (o *Opened) write(files map[string]content) error {
	o.packed = map[string]content{}
	_ = input.JSON(files[indexFile].data, &o.index) // checkIndex has reported its errors
	for _, e := range entries(files) {
		c := files[e.Name]
		folder, name, _ := strings.Cut(e.Name, "/")
		switch {
		case folder == hostFolder && name != "":
			o.HostFiles = append(o.HostFiles, Entry{Name: name, Size: e.Size})
			o.packed[name] = c
		case folder == runFolder && slices.Contains(runFiles, name) && (name == app.File) == (o.index.Kind == results.KindApp): // so no page of a stranger is served
			if err := os.WriteFile(filepath.Join(o.Run, name), c.data, 0o644); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c content) mode() fs.FileMode {
	if c.executable {
		return 0o755
	}
	return 0o644
}

// adopt moves the run into a batch, and replaces what its manifest says about the sender's machine.
func (o *Opened) adopt(repeat string) error {
	run, err := results.OpenRun(o.Run)
	if err != nil {
		return err
	}
	if _, err := run.History(); err != nil {
		return fmt.Errorf("the evidence is damaged: %w", err)
	}
	m := run.Manifest
	if !filepath.IsLocal(m.Path()) || strings.Count(m.Path(), "/") != 2 {
		return fmt.Errorf("%s: scenario %q and guard %q name no run", results.ManifestFile, m.Scenario, m.Guard)
	}
	o.saved, _ = lockOf(m) // the replay reports wrong options
	o.lock, o.versions, o.keys = o.saved, m.Adapter, keysOf(m)
	if m.Incident != nil {
		o.incident = m.Incident.Kind
	}
	m.Repeat, m.Folder, run.Repeat = repeat, "", repeat
	if err := errors.Join(results.Save(o.Run, results.ManifestFile, m), run.SaveVerdict()); err != nil {
		return err
	}
	batch, err := results.NewBatch(o.Root, m.Started)
	if err != nil {
		return err
	}
	to := filepath.Join(batch, m.Path())
	if err := errors.Join(os.MkdirAll(filepath.Dir(to), 0o700), os.Rename(o.Run, to)); err != nil {
		return err
	}
	o.Run = to
	return results.Save(batch, results.SummaryFile, results.Summarise("", m.World, nil, []*results.Assessment{run.Assessment}))
}
