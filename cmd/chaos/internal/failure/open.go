package failure

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"lockchaos/internal/input"
	"lockchaos/results"
)

// Is reports whether a file is meant as a failure file, by its name or by its first bytes.
func Is(file string) bool {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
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
	// Host is the folder with the files of the host, which HostFiles lists.
	Host      string
	HostFiles []Entry

	temporary string
}

// Close removes the folder.
func (o *Opened) Close() { _ = os.RemoveAll(o.temporary) } // the system cleans up what remains

// Open unpacks a failure file, and runs nothing. repeat replaces the command that the file suggests.
func Open(file, repeat string) (*Opened, error) {
	packed, err := maxPacked.ReadRegular(file)
	if err != nil {
		return nil, err
	}
	files, err := unzip(packed)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	o, err := lay(files, repeat)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return o, nil
}

// content is a file in memory.
type content struct {
	data       []byte
	executable bool
	remark     string
}

// unzip reads a whole failure file, so that nothing is written if a part of it is wrong.
func unzip(packed []byte) (map[string]content, error) {
	z, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // checkEntry names such a path
		return nil, fmt.Errorf("no failure file, or only a part of one: %w", err)
	}
	if len(z.File) > maxFiles {
		return nil, fmt.Errorf("it has %d files, expected at most %d", len(z.File), maxFiles)
	}
	files, room := map[string]content{}, maxUnpacked
	for _, f := range z.File {
		if f.Mode().IsDir() {
			continue
		}
		if err := checkEntry(f, files); err != nil {
			return nil, fmt.Errorf("%q: %w", f.Name, err)
		}
		if f.UncompressedSize64 > uint64(room) { // package zip refuses an entry that is larger than it says
			return nil, fmt.Errorf("unpacked, %w", input.TooLarge(maxUnpacked))
		}
		data, err := readEntry(f)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", f.Name, err)
		}
		files[f.Name], room = content{data: data, executable: f.Mode()&0o100 != 0}, room-input.Limit(len(data))
	}
	return files, checkIndex(files)
}

func checkEntry(f *zip.File, earlier map[string]content) error {
	_, twice := earlier[f.Name]
	switch invisible := func(r rune) bool { return !unicode.IsPrint(r) }; {
	case !fs.ValidPath(f.Name) || strings.Contains(f.Name, `\`):
		return errors.New("the name leads out of its folder")
	case strings.ContainsFunc(f.Name, invisible):
		return errors.New("the name has invisible characters")
	case !f.Mode().IsRegular():
		return input.ErrIrregular
	case twice:
		return errors.New("two files have this name")
	}
	return nil
}

func readEntry(f *zip.File) ([]byte, error) {
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return input.Limit(f.UncompressedSize64).Read(r)
}

func checkIndex(files map[string]content) error {
	f, ok := files[indexFile]
	if !ok {
		return fmt.Errorf("no failure file: it has no %s", indexFile)
	}
	var x index
	switch err := input.JSON(f.data, &x); {
	case err != nil:
		return fmt.Errorf("%s: %w", indexFile, err)
	case x.Format != format:
		return fmt.Errorf("%s: format %q, expected %q", indexFile, x.Format, format)
	case x.Version < 1 || x.Version > version:
		return fmt.Errorf("%s: version %d, this program reads up to %d", indexFile, x.Version, version)
	}
	return nil
}

// lay writes the run and the host into a new temporary folder, and checks the run.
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
	return o, o.adopt(repeat)
}

func (o *Opened) write(files map[string]content) error {
	root, err := os.OpenRoot(o.temporary)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, e := range entries(files) {
		folder, name, _ := strings.Cut(e.Name, "/")
		switch {
		case folder == hostFolder:
			o.HostFiles = append(o.HostFiles, Entry{Name: name, Size: e.Size})
		case folder != runFolder || !slices.Contains(runFiles, name): // so no page of a stranger is served
			continue
		}
		if err := errors.Join(root.MkdirAll(path.Dir(e.Name), 0o700), root.WriteFile(e.Name, files[e.Name].data, files[e.Name].mode())); err != nil {
			return err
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
	m := run.Manifest
	if !filepath.IsLocal(m.Path()) || strings.Count(m.Path(), "/") != 2 {
		return fmt.Errorf("%s: scenario %q and guard %q name no run", results.ManifestFile, m.Scenario, m.Guard)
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
