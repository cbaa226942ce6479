package failure

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
)

// This file packs the files of --include.

// packageFolders hold what a package manager has installed.
var packageFolders = []string{"node_modules", "vendor", "site-packages"}

// included collects these files. skipped has a line for each file that stays behind.
type included struct {
	*project
	ran     time.Time
	files   map[string]content
	skipped []string
	named   []string // the values of --include, from the folder of the adapter
}

// addAll adds files and folders. A project without a repository grows until it has them all.
func (in *included) addAll(names []string) error {
	var tops []string
	for _, name := range names {
		top, err := filepath.Abs(name)
		if err != nil {
			return err
		}
		dir, err := input.RealPath(filepath.Dir(top))
		if err != nil {
			return err
		}
		tops = append(tops, filepath.Join(dir, filepath.Base(top)))
		for in.clone == "" && !below(in.root, tops[len(tops)-1]) {
			in.root = filepath.Dir(in.root)
		}
	}
	for i, top := range tops {
		if err := in.add(top, true); err != nil {
			return fmt.Errorf("%s: %w", names[i], err)
		}
		in.named = append(in.named, relative(in.folder, top))
	}
	return nil
}

// refusal says why a file is never packed.
type refusal string

func (r refusal) Error() string { return "it is never packed, because " + string(r) }

// add adds a file, or the files below a folder. isNamed is set for a value of --include itself.
func (in *included) add(file string, isNamed bool) error {
	target, err := filepath.EvalSymlinks(file)
	if err != nil && !isNamed {
		return refusal("it is a dangling symbolic link")
	}
	if err != nil {
		return err
	}
	info, err := os.Stat(target)
	switch {
	case err != nil:
		return err
	case !below(in.root, file):
		return refusal("it is outside the project")
	case in.isHidden(file):
		return refusal("it is hidden")
	case !below(in.root, target) || in.isHidden(target):
		return refusal("it is a link to a hidden file, or to one outside the project")
	case !isNamed && (in.isGenerated(file) || info.IsDir() && target != file):
		in.skipped = append(in.skipped, relative(in.root, file)+": it needs its own --include")
		return nil
	case info.IsDir():
		return in.addFolder(file)
	case !info.Mode().IsRegular():
		return refusal("it is not a regular file")
	}
	return in.addFile(file, target, info)
}

func (in *included) addFolder(dir string) error {
	entries, err := os.ReadDir(dir)
	for i := 0; err == nil && i < len(entries); i++ {
		file := filepath.Join(dir, entries[i].Name())
		err = in.add(file, false)
		if why, isRefusal := errors.AsType[refusal](err); isRefusal {
			in.skipped, err = append(in.skipped, relative(in.root, file)+": "+string(why)), nil
		}
	}
	return err
}

func (in *included) addFile(file, target string, info fs.FileInfo) error {
	data, err := maxUnpacked.ReadRegular(target)
	switch {
	case err != nil:
		return err
	case keyName.MatchString(file) || keyName.MatchString(target) || isKey(data):
		return refusal("it may hold a private key")
	case len(in.files) >= maxFiles:
		return fmt.Errorf("it has more than %d files", maxFiles)
	case file == in.built.file:
		in.built.source = "" // the program itself travels
	}
	c := content{data: data, executable: info.Mode()&0o100 != 0}
	if info.ModTime().After(in.ran) {
		c.remark = "CHANGED since the run"
	}
	in.files[path.Join(hostFolder, relative(in.root, file))] = c
	return nil
}

// isHidden reports whether a file or a folder above it is hidden. The folder of the adapter is not.
func (in *included) isHidden(file string) bool {
	for ; !below(file, in.folder); file = filepath.Dir(file) {
		if strings.HasPrefix(filepath.Base(file), ".") {
			return true
		}
	}
	return false
}

// isGenerated reports whether a file or a folder has packages, compiled code, or results with the values of the adapter.
func (in *included) isGenerated(file string) bool {
	name := filepath.Base(file)
	var call results.Result
	_ = results.Load(file, results.ResultFile, &call) // most folders have none
	return slices.Contains(packageFolders, name) || name == "__pycache__" || input.Exists(filepath.Join(file, "pyvenv.cfg")) ||
		file == in.built.file && in.built.source != "" || call.Format == results.ResultFormat || filepath.Ext(name) == Extension ||
		input.Exists(filepath.Join(file, results.ManifestFile)) && input.Exists(results.HistoryPath(file))
}

var (
	keyName = lazy.Compile(`(?i)\.(?:env|pem|key|p8|p12|pfx|jks|keystore|ppk)$`)
	// keyText matches PEM, PuTTY, age, and the private part of a JSON Web Key.
	keyText = lazy.Compile(`-BEGIN [A-Z0-9 ]*PRIVATE KEY|PuTTY-User-Key-File|AGE-SECRET-KEY-1|"kty"[^}]*"d"\s*:|"d"\s*:[^}]*"kty"`)
)

func isKey(data []byte) bool {
	_, notPKCS8 := x509.ParsePKCS8PrivateKey(data)
	_, notPKCS1 := x509.ParsePKCS1PrivateKey(data)
	_, notEC := x509.ParseECPrivateKey(data)
	return notPKCS8 == nil || notPKCS1 == nil || notEC == nil || keyText.Match(data)
}
