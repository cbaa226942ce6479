package deployment_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/template"

	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/libraries/toolchain"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
	shell "lockchaos/internal/text/program"
)

// This file builds an adapter around each snippet, as a user would. Its argument chooses a snippet, or the stock client.

// program has a template in testdata/snippets. Its lock is SET NX, unless the library has a lock of its own.
type program struct {
	of, template, ecosystem, library string
	newer                            []string
	beside                           map[string]toolchain.Package // by version
	// renewals is how often the library's watchdog renews within one lease. Without one, the worker of chaos renews during the stalls.
	renewals int
	// isVariant is set for a second lock on the same client.
	isVariant bool
}

const goRedis = "github.com/redis/go-redis/v9"

var programs = []*program{
	{of: "go-redis", template: "go-redis", ecosystem: "Go", library: goRedis, newer: []string{"9.24.1"}},
	{of: "rueidis", template: "rueidis", ecosystem: "Go", library: "github.com/redis/rueidis", newer: []string{"1.0.80"}},
	{of: "rueidis", template: "rueidis", ecosystem: "Go", library: "github.com/redis/rueidis", newer: []string{"1.0.80"}, renewals: 2, isVariant: true},
	{of: "redis-py", template: "redis-py", ecosystem: "PyPI", library: "redis", newer: []string{"6.4.0", "8.2.1"}},
	{of: "ioredis", template: "ioredis", ecosystem: "npm", library: "ioredis", newer: []string{"6.2.0"}},
	{of: "node-redis", template: "node-redis", ecosystem: "npm", library: "redis", newer: []string{"6.4.0"}},
	{of: "Jedis", template: "jedis", ecosystem: "Maven", library: "redis.clients:jedis", newer: []string{"8.0.2"}},
	{of: "Redisson", template: "redisson", ecosystem: "Maven", library: "org.redisson:redisson", newer: []string{"4.9.0"}, renewals: 3},
	{
		of: deployment.Redsync, template: "redsync", ecosystem: "Go", library: "github.com/go-redsync/redsync/v4", newer: []string{"4.18.2"},
		beside: map[string]toolchain.Package{"4.13.0": {Name: goRedis, Version: "9.7.3"}, "4.18.2": {Name: goRedis, Version: "9.24.1"}},
	},
	{
		of: "Lettuce", template: "lettuce", ecosystem: "Maven", library: "org.springframework.data:spring-data-redis", newer: []string{"4.2.1"},
		beside: map[string]toolchain.Package{
			"2.7.18": {Name: "io.lettuce:lettuce-core", Version: "6.1.10.RELEASE"},
			"4.2.1":  {Name: "io.lettuce:lettuce-core", Version: "7.9.0.RELEASE"},
		},
	},
}

var layouts = map[string]scenario.Layout{
	deployment.Demoted: scenario.LayoutManaged, deployment.Silent: scenario.LayoutManaged, deployment.LostShard: scenario.LayoutCluster,
	deployment.LostMaster: scenario.LayoutSentinel, deployment.StaleMaster: scenario.LayoutSentinel, deployment.LostMinority: "5",
}

// client is one version of a library, with a snippet or without.
type client struct {
	*program
	version string
	snippet
}

// snippet is what a template gets. Name is the argument of the adapter, and ends in resends if the adapter must also
// release after a refusal.
type snippet struct{ Name, Code string }

const resends = "-resends"

// stock takes the most careful release step, so that its own leftover keys excuse none of a snippet.
func (c client) stock() client { return client{c.program, c.version, snippet{Name: "stock" + resends}} }

func (p *program) hasWatchdog() bool { return p.renewals > 0 }

func (p *program) name() string {
	if p.isVariant {
		return p.template + "-watchdog"
	}
	return p.template
}

// subject is a snippet on its servers. It has several cures if it ends several troubles.
type subject struct {
	client
	layout scenario.Layout
	cures  []deployment.Cure
}

// subjects returns each snippet of the table on each version, and fails if one has no program or no servers.
func subjects(t *testing.T) []*subject {
	for _, cure := range deployment.AllCures() {
		hasProgram := slices.ContainsFunc(programs, func(p *program) bool { return p.of == cure.Client })
		if cure.Code != "" && (!hasProgram || layouts[cure.Against] == "") {
			t.Fatalf("the snippet for %s against %q has no program or no servers, so no test runs it", cure.Client, cure.Against)
		}
	}
	var all []*subject
	for _, p := range programs {
		all = append(all, p.subjects()...)
	}
	return all
}

func (p *program) subjects() (all []*subject) {
	for _, cure := range deployment.AllCures() {
		if cure.Client != p.of || cure.Code == "" {
			continue
		}
		layout, name := layouts[cure.Against], cure.Against
		if slices.Contains(cure.Caveats, deployment.AfterResend) {
			name += resends
		}
		for _, version := range append([]string{cure.Since}, p.newer...) {
			i := slices.IndexFunc(all, func(s *subject) bool { return s.version == version && s.layout == layout && s.Code == cure.Code })
			if i < 0 {
				i, all = len(all), append(all, &subject{client: client{p, version, snippet{name, cure.Code}}, layout: layout})
			}
			all[i].cures = append(all[i].cures, cure)
		}
	}
	return all
}

// The files of an adapter in each language. The plain lock has its template under its name with .txt.
var sources = map[string]struct{ main, plainLock string }{
	"Go": {"main.go", "plainlock.go"}, "npm": {"worker.cjs", "plainlock.cjs"}, "Maven": {"Worker.java", "PlainLock.java"}, "PyPI": {main: "worker.py"},
}

// ownFiles returns the sources of an adapter with some snippets, without the adapter library.
func (p *program) ownFiles(snippets []snippet) (map[string][]byte, error) {
	const ifOwner = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(%s) end return 0"
	functions := template.FuncMap{
		"releaseScript": func() string { return fmt.Sprintf(ifOwner, "'DEL', KEYS[1]") },
		"extendScript":  func() string { return fmt.Sprintf(ifOwner, "'PEXPIRE', KEYS[1], ARGV[2]") },
		"resends":       func() string { return resends },
		"hasWatchdog":   p.hasWatchdog,
		"indent":        func(code string) string { return strings.ReplaceAll(code, "\n", "\n        ") },
	}
	names, files := sources[p.ecosystem], map[string][]byte{}
	for name, source := range map[string]string{names.main: p.template, names.plainLock: names.plainLock} {
		if name == "" {
			continue
		}
		parsed, err := template.New(source + ".txt").Funcs(functions).ParseFiles("testdata/snippets/" + source + ".txt")
		if err != nil {
			return nil, err
		}
		var text strings.Builder
		if err := parsed.Execute(&text, snippets); err != nil {
			return nil, err
		}
		files[name] = []byte(text.String())
	}
	var err error
	if p.of == deployment.Redsync {
		files["redlock/redlock.go"], err = os.ReadFile(repo.Path("internal/client/locks/redlock/redlock.go"))
	}
	return files, err
}

// digest changes with the code that a client runs.
func (c client) digest() (string, error) {
	files, err := c.ownFiles([]snippet{c.snippet})
	return digestOf(files), err
}

func digestOf(v any) string { return fmt.Sprintf("%.4x", sha256.Sum256(fmt.Append(nil, v))) }

// command starts the adapter of a client from any folder.
type command []string

// installer builds each version once, and one at a time.
type installer struct {
	dir string
	sync.Mutex
}

func newInstaller(results string) *installer {
	return &installer{dir: filepath.Join(results, "adapters")}
}

// resultsDir returns the folder for adapters and runs. A folder that RESULTS names outlasts the test.
func resultsDir(t *testing.T) string {
	if dir := testtier.Snippets.Setting("RESULTS"); dir != "" {
		return dir
	}
	return t.ArtifactDir()
}

func (in *installer) command(ctx context.Context, c client) (command, error) {
	var snippets []snippet
	for _, s := range c.subjects() {
		if s.version == c.version {
			snippets = append(snippets, s.snippet)
		}
	}
	files, err := c.ownFiles(snippets)
	if err != nil {
		return nil, err
	}
	start := filepath.Join(in.dir, fmt.Sprint(c.name(), "-", c.version, "-", digestOf(files)), "start")
	in.Lock()
	defer in.Unlock()
	if _, err = os.Stat(start); err != nil {
		err = c.install(ctx, files, start)
	}
	return command{start, c.Name}, err
}

// install ends by writing the script start, because the command of a toolchain works only in its folder.
func (c client) install(ctx context.Context, files map[string][]byte, start string) error {
	project := toolchain.Project{Main: sources[c.ecosystem].main, Form: c.stock().Name, Packages: []toolchain.Package{{Name: c.library, Version: c.version}}}
	if other, isNeeded := c.beside[c.version]; isNeeded {
		project.Packages = append(project.Packages, other)
	}
	tools, dir, offered := toolchain.For(c.ecosystem), filepath.Dir(start), kits.Kits()
	maps.Copy(files, tools.BuildFiles(project))
	kit := offered[slices.IndexFunc(offered, func(k kits.Kit) bool { return k.Name == tools.Kit })]
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if _, err := kit.With("", files).Write(dir); err != nil {
		return err
	}
	words, err := tools.Install(ctx, toolchain.Folder{Path: dir, Log: io.Discard}, project)
	if err != nil {
		return fmt.Errorf("build %s %s: %w", c.name(), c.version, err)
	}
	return os.WriteFile(start, fmt.Appendf(nil, "#!/bin/sh\ncd %s && exec %s \"$@\"\n", shell.Quote(dir), shell.Line(words)), 0o700)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
