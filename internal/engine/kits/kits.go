//go:build !js

package kits

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"lockchaos/internal/text/input"

	"lockchaos/examples/hosts"
)

// Kit is a working example that needs nothing but its language.
type Kit struct {
	Name    string
	Example string // the file that the user changes
	Build   string // a line for the shell; may be ""
	Command string // starts the host; "" for a scenario or a suite
	Nodes   string // for --nodes; "" for Redis
	// files maps the name that the user gets to the embedded file.
	files map[string]string
	own   map[string][]byte // replaces the example
}

// With returns the kit with other files in place of its example. All files go into the folder dir.
func (k Kit) With(dir string, files map[string][]byte) Kit {
	with := Kit{Name: k.Name, files: map[string]string{}, own: map[string][]byte{}}
	for name, source := range k.files {
		if slices.Contains(slices.Concat(pythonKit, nodeKit, phpKit, javaKit, goKit, electionKitFiles), source) {
			with.files[filepath.Join(dir, filepath.Base(name))] = source
		}
	}
	for name, content := range files {
		with.own[filepath.Join(dir, name)] = content
	}
	return with
}

// Contents returns the files by the names that the user gets.
func (k Kit) Contents() (map[string][]byte, error) {
	all := map[string][]byte{}
	maps.Copy(all, k.own)
	for name, source := range k.files {
		content, err := hosts.Kits.ReadFile(source)
		if err != nil {
			return nil, err
		}
		all[name] = bytes.TrimPrefix(content, []byte("//go:build ignore\n\n")) // our own module must not compile it
	}
	return all, nil
}

// The files that each host of a language gets.
var (
	pythonKit = []string{"hostkit.py", "hostkit_block.py", "hostkit_source.py"}
	nodeKit   = []string{"hostkit.cjs", "hostkit_block.cjs", "hostkit_source.cjs"}
	phpKit    = []string{"hostkit.php", "hostkit_block.php"}
	javaKit   = []string{"Hostkit.java", "HostkitBlock.java"}
	goKit     = []string{"gohost/hostkit.go", "gohost/hostkit_block.go"}
)

// filesIn returns the value of Kit.files for a kit and its example in one folder.
func filesIn(dir string, kit []string, example ...string) map[string]string {
	files := map[string]string{}
	for _, source := range slices.Concat(kit, example) {
		files[filepath.Join(dir, filepath.Base(source))] = source
	}
	return files
}

// Kits lists the kits of chaos init.
func Kits() []Kit {
	return []Kit{
		{Name: "python", Example: "my_lock.py", Command: "python3 my_lock.py",
			files: filesIn("", pythonKit, "hostkit_redis.py", "starter/my_lock.py")},
		// The ending .cjs also works in a project of ES modules.
		{Name: "node", Example: "my_lock.cjs", Command: "node my_lock.cjs",
			files: filesIn("", nodeKit, "hostkit_redis.cjs", "starter/my_lock.cjs")},
		{Name: "php", Example: "my_lock.php", Command: "php my_lock.php",
			files: filesIn("", phpKit, "hostkit_redis.php", "my_lock.php")},
		{Name: "java", Example: "MyLock.java", Build: "javac -d build Hostkit*.java MyLock.java",
			Command: "java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp build MyLock",
			files:   filesIn("", javaKit, "HostkitRedis.java", "MyLock.java")},
		// A folder of its own keeps package main apart from the user's package.
		{Name: "go", Example: "lockhost/my_lock.go", Build: "go build -o lockhost/host lockhost/*.go", Command: "lockhost/host",
			files: filesIn("lockhost", goKit, "gohost/hostkit_redis.go", "gohost/my_lock.go")},
		{Name: "scenario", Example: "my-scenario.yaml", files: map[string]string{"my-scenario.yaml": "starter/my-scenario.yaml"}},
		{Name: "suite", Example: "suite.yaml", files: filesIn("", nil, "starter/suite.yaml", "starter/accepted-bugs.txt")},
	}
}

// PostgresKits lists the kits whose lock is a row in PostgreSQL. Each needs a driver, which its Build fetches.
func PostgresKits() []Kit {
	const driver = "org.postgresql:postgresql:42.7.15"
	return []Kit{
		{Name: "python", Nodes: "postgres", Example: "my_lock.py", Command: "venv/bin/python my_lock.py",
			Build: "python3 -m venv venv && venv/bin/pip install -q psycopg2-binary",
			files: filesIn("", pythonKit, "postgres/hostkit_postgres.py", "postgres/my_lock.py")},
		{Name: "java", Nodes: "postgres", Example: "MyLock.java", Command: "java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp build:lib/* MyLock",
			Build: "mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -Dartifact=" + driver + " -DoutputDirectory=lib && javac -d build Hostkit*.java MyLock.java",
			files: filesIn("", javaKit, "postgres/HostkitPostgres.java", "postgres/MyLock.java")},
		{Name: "go", Nodes: "postgres", Example: "lockhost/my_lock.go", Command: "lockhost/host",
			Build: "(cd lockhost && go mod init lockhost && go mod tidy && go build -o host)",
			files: filesIn("lockhost", goKit, "postgres/my_lock.go")},
		{Name: "node", Nodes: "postgres", Example: "my_lock.cjs", Command: "node my_lock.cjs",
			Build: "npm install --prefix . --no-save pg",
			files: filesIn("", nodeKit, "postgres/hostkit_postgres.cjs", "postgres/my_lock.cjs")},
	}
}

// Write creates the files of the kit in dir, and returns the names of the new ones. It writes nothing
// if one of them exists with other content.
func (k Kit) Write(dir string) (written []string, err error) {
	all, err := k.Contents()
	if err != nil {
		return nil, err
	}
	missing := map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		want, path := all[name], filepath.Join(dir, name)
		if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
			missing[name] = want
		} else if err != nil {
			return nil, err
		} else if have, _ := input.Source.ReadRegular(path); string(have) != string(want) { // an unreadable file differs
			return nil, fmt.Errorf("%s exists with other content, so nothing was written: rename it, or use another folder", path)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		if err := create(filepath.Join(dir, name), missing[name]); err != nil {
			return written, err
		}
		written = append(written, name)
	}
	return written, nil
}

func create(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(path)) // half a file would block the next try
	}
	return nil
}
