package failure

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"lockchaos/internal/text/input"
)

// unzippedAt returns the folder of an unzipped failure file if dir is that folder or its run, and otherwise "".
func unzippedAt(dir string) string {
	top, err := filepath.Abs(dir)
	if filepath.Base(top) == runFolder {
		top = filepath.Dir(top)
	}
	if err != nil || !input.IsFile(filepath.Join(top, indexFile)) {
		return ""
	}
	return top
}

// openUnzipped leaves the host in its folder, because the user may have installed its packages there.
func openUnzipped(dir, repeat string) (*Opened, error) {
	top, files := unzippedAt(dir), map[string]content{}
	names := []string{indexFile}
	for _, name := range runFiles {
		names = append(names, path.Join(runFolder, name))
	}
	for _, name := range names {
		data, err := maxUnpacked.ReadRegular(filepath.Join(top, name))
		if err == nil {
			files[name] = content{data: data}
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	if err := checkIndex(files); err != nil {
		return nil, err
	}
	o, err := lay(files, repeat)
	host := filepath.Join(top, hostFolder)
	if err != nil || !input.Exists(host) {
		return o, err
	}
	o.Host, o.packed = host, nil
	_ = fs.WalkDir(os.DirFS(host), ".", func(name string, d fs.DirEntry, err error) error { // the list is only for a reader
		switch {
		case err != nil:
		case d.IsDir() && slices.Contains(packageFolders, d.Name()):
			o.HostFiles = append(o.HostFiles, Entry{Name: name + "/", Remark: "packages"})
			return fs.SkipDir
		case !d.IsDir():
			info, err := d.Info()
			if err == nil {
				o.HostFiles = append(o.HostFiles, Entry{Name: name, Size: int(info.Size())})
			}
		}
		return nil
	})
	return o, nil
}
