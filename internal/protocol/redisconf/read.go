package redisconf

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/text/input"
)

// unreadable refuses input of another form, and names the forms that work.
func unreadable(why string) error {
	return errors.New(why + ". Give a redis.conf or sentinel.conf, the saved output of CONFIG GET '*' or SENTINEL MASTERS, " +
		"or single settings such as :appendonly=yes")
}

// maxSize is about ten times the redis.conf that comes with Redis.
const maxSize = 1 << 20

// mostText bounds the work on all files together. It is enough for a Sentinel with about 200 masters.
const mostText = 256 << 10

type file struct {
	path     string
	lines    []line // without comments
	failures []line // errors that were saved in place of a reply
	// isOpen is set while the file is being read, and isIncluded after another file has included it.
	isOpen, isIncluded bool
	isSentinel         bool
}

// line is a line of a file, or one string of a saved reply.
type line struct {
	number int
	text   string
}

func (f *file) at(l line) string { return fmt.Sprintf("%s:%d", f.path, l.number) }

// start locates an error that is about the whole file.
func (f *file) start() string { return f.at(cmp.Or(append(f.filled(), line{number: 1})...)) }

func (f *file) name() string { return filepath.Base(f.path) }

func newFile(path string, content []byte) *file {
	f := &file{path: path}
	isPassword := false // it follows its bare name, and may look like a comment or an error
	for i, text := range strings.Split(string(content), "\n") {
		text = strings.TrimSpace(strings.TrimPrefix(text, "\ufeff")) // files that were joined have a mark each
		if !isPassword && strings.HasPrefix(text, "#") {
			continue
		}
		if !isPassword && failure.MatchString(text) {
			f.failures = append(f.failures, line{i + 1, text})
		}
		f.lines = append(f.lines, line{i + 1, text})
		f.isSentinel = f.isSentinel || sentinelLine.MatchString(text)
		isPassword = isName(text) && secret.MatchString(text)
	}
	return f
}

func open(path string) (*file, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, errors.Unwrap(err))
	}
	if !info.Mode().IsRegular() { // each process of the simulation reads it again
		return nil, fmt.Errorf("%s: expected a file, not a folder or a pipe", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxSize+1))
	if err != nil {
		return nil, err
	}
	if len(content) > maxSize {
		return nil, fmt.Errorf("%s: %w", path, unreadable("the file has more than 1 MB"))
	}
	if content, err = input.Text(content, path); err != nil {
		return nil, err
	}
	return newFile(path, content), nil
}

// Read returns the settings of each file that no other one includes. It opens no further file. If a Sentinel watches
// masters with different settings, masterName must name one. At least one file must have a known setting.
func Read(paths []string, masterName string) ([]Config, error) {
	var files []*file
	for _, path := range paths {
		f, err := open(path)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return readAll(files, masterName)
}

func readAll(files []*file, masterName string) (all []Config, err error) {
	var readers []*reader
	textRead := 0
	for _, f := range files {
		r := &reader{files: files, textRead: &textRead, server: Config{}, byName: map[string]*master{}}
		readers = append(readers, r)
		if f.isIncluded {
			continue
		}
		if err := r.read(f); err != nil {
			return nil, err
		}
	}
	if masterName != "" && !slices.ContainsFunc(readers, func(r *reader) bool { return r.masters != nil }) {
		return nil, fmt.Errorf("master=%s: no file has the settings of a Sentinel", masterName)
	}
	for i, r := range readers {
		if files[i].isIncluded {
			continue
		}
		if !r.isRedis {
			return nil, fmt.Errorf("%s: %w", files[i].start(), unreadable("the file has no setting of Redis"))
		}
		ofMaster, err := r.choose(masterName)
		if err != nil {
			return nil, err
		}
		maps.Copy(r.server, ofMaster)
		all = append(all, r.server)
	}
	if len(files) > 0 && !slices.ContainsFunc(all, func(c Config) bool { return len(c) > 0 }) {
		return nil, fmt.Errorf("%s: no given file has a setting that matters to a lock. In place of :config=, "+
			"give single settings such as :maxmemory-policy=volatile-lru, or :stock if your Redis has only defaults", files[0].start())
	}
	return all, nil
}

// reader collects the settings of one file, and of those that it includes.
type reader struct {
	files    []*file
	textRead *int // bytes, shared by all readers
	server   Config
	masters  []*master
	byName   map[string]*master
	current  *master // the last one that a reply has named
	includes int
	isRedis  bool // it has seen a name that Redis has
}

// master has the settings of a Sentinel for one master.
type master struct {
	name, at string
	Config
}

func (r *reader) read(f *file) error {
	if len(f.failures) > 0 {
		return fmt.Errorf("%s: this line is a saved error: %s", f.at(f.failures[0]), explain(f.failures[0].text))
	}
	for _, l := range f.lines {
		if *r.textRead += len(l.text) + 1; *r.textRead > mostText {
			return fmt.Errorf("%s: the files have more than 256 KB without their comments, and each include counts. "+
				"Remove the lines that you do not need, such as those of other masters", f.at(l))
		}
	}
	if f.isReply() {
		return r.readReply(f)
	}
	return r.readConf(f)
}

func (r *reader) master(name, at string) *master {
	if r.byName[name] == nil {
		r.byName[name] = &master{name, at, Config{}}
		r.masters = append(r.masters, r.byName[name])
	}
	return r.byName[name]
}

// choose returns the settings of a master. Its errors point to lines, because a name may be that of a machine.
func (r *reader) choose(name string) (Config, error) {
	if r.masters == nil {
		return nil, nil
	}
	first := r.masters[0]
	for _, m := range r.masters {
		switch {
		case name != "" && m.name == name:
			return m.Config, nil
		case name == "" && !maps.Equal(m.Config, first.Config):
			return nil, fmt.Errorf("%s: this master has other settings than that of %s. Choose one with :master=NAME", m.at, first.at)
		}
	}
	if name != "" {
		return nil, fmt.Errorf("%s: no master of this file has the name %s", first.at, name)
	}
	return first.Config, nil
}
