package compose

import (
	"bufio"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/testtier"
)

// loopback runs the services of compose.yaml as processes. Each service has a folder with its volumes.
type loopback struct {
	*testing.T
	program string
	sources map[string]string // replacements for the sources of volumes
}

// The commands, volumes and cluster file of the stack work together. This needs no Docker engine.
func TestStackOnLoopback(t *testing.T) {
	testtier.In(t, testtier.Long)
	const token = "a-token-for-the-stack-on-loopback"
	// The agents of a Sentinel group cannot share a machine.
	scenarios := slices.DeleteFunc(slices.Clone(stackScenarios), func(name string) bool { return strings.Contains(name, "sentinel") })
	saved := &project{results: t.TempDir(), uid: os.Getuid()}
	stack := load(t, []string{"compose.yaml", "testdata/test.yaml"},
		"CHAOS_RESULTS="+saved.results, "CHAOS_RUN="+strings.Join(scenarios, " ")+" --guard none")
	l := loopback{t, testtier.Program(t), map[string]string{"token": t.TempDir()}}
	l.write(filepath.Join(l.sources["token"], "token"), token)

	runner := l.startAgents(stack)
	said := l.run(l.command(runner, runner.Command))
	saved.checkResults(t, scenarios)
	saved.checkSecret(t, token, said)

	_, addr := l.start(stack.Services["page"])
	for password, want := range map[string]int{token: http.StatusOK, "wrong": http.StatusUnauthorized} {
		status, body, err := get(t.Context(), "http://"+addr+"/", password)
		showsRuns := strings.Contains(string(body), "pause-after-acquire")
		if err != nil || status != want || showsRuns != (password == token) {
			t.Errorf("the page with the password %q: status %d, %v: %s", password, status, err, tail(body, 20))
		}
	}
}

func (l loopback) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l loopback) write(file, text string) { l.must(os.WriteFile(file, []byte(text), 0o600)) }

func (l loopback) run(cmd *exec.Cmd) []byte {
	l.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		l.Fatalf("%s: %v\n%s", cmd, err, tail(out, 60))
	}
	return out
}

// startAgents starts the services on which the runner depends, and returns the runner.
func (l loopback) startAgents(stack *types.Project) types.ServiceConfig {
	runner := stack.Services["chaos"]
	var addresses []string
	for name := range runner.DependsOn {
		agent := stack.Services[name]
		port, addr := l.start(agent)
		addresses = append(addresses, `"`+name+":"+port+`"`, `"`+addr+`"`)
		l.checkHealth(agent, port, addr)
	}
	l.moveAgents("cluster.yaml", addresses)
	return runner
}

// moveAgents gives the services a copy of the cluster file, with the addresses on loopback.
func (l loopback) moveAgents(file string, oldNew []string) {
	path, err := filepath.Abs(file)
	l.must(err)
	text, err := os.ReadFile(path)
	l.must(err)
	replaced := strings.NewReplacer(oldNew...).Replace(string(text))
	if strings.Count(replaced, `agent: "127.0.0.1:`) != strings.Count(replaced, "agent: ") {
		l.Fatalf("%s has an address at which no service listens:\n%s", file, replaced)
	}
	l.sources[path] = filepath.Join(l.TempDir(), file)
	l.write(l.sources[path], replaced)
}

// command prepares a call of the program that sees only the volumes of a service.
func (l loopback) command(s types.ServiceConfig, args []string) *exec.Cmd {
	root := l.TempDir()
	for _, v := range s.Volumes {
		source, replaced := l.sources[v.Source]
		if !replaced {
			source = v.Source
		}
		l.must(os.MkdirAll(filepath.Dir(root+v.Target), 0o755))
		l.must(os.Symlink(source, root+v.Target))
	}
	cmd := exec.CommandContext(l.Context(), l.program)
	for _, arg := range args {
		if filepath.IsAbs(arg) {
			arg = root + arg
		}
		cmd.Args = append(cmd.Args, arg)
	}
	cmd.Dir, cmd.SysProcAttr = root+"/lockchaos", subprocess.Attributes() // the WORKDIR of the image
	l.must(os.MkdirAll(cmd.Dir, 0o755))
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = time.Minute
	return cmd
}

// start starts a service on a free port. It returns the port in its container, and its address here.
func (l loopback) start(s types.ServiceConfig) (port, addr string) {
	l.Helper()
	var args []string
	for _, arg := range s.Command {
		if _, inside, err := net.SplitHostPort(arg); err == nil {
			port, arg = inside, "127.0.0.1:0"
		}
		args = append(args, arg)
	}
	if port == "" {
		l.Fatalf("%s has no address in its command %q", s.Name, s.Command)
	}
	cmd := l.command(s, args)
	var log strings.Builder
	cmd.Stderr = &log
	out, err := cmd.StdoutPipe()
	l.must(err)
	l.must(cmd.Start())
	l.Cleanup(func() {
		_ = cmd.Wait() // the end of the test has stopped the service
		if l.Failed() && log.Len() > 0 {
			l.Logf("%s: %s", s.Name, tail([]byte(log.String()), 5))
		}
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	addr = regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(line)
	if addr == "" {
		l.Fatalf("%s does not listen: %q, %v", s.Name, line, err)
	}
	return port, addr
}

// checkHealth runs the call of the program in the health check of a service.
func (l loopback) checkHealth(s types.ServiceConfig, port, addr string) {
	l.Helper()
	script := strings.Join(s.HealthCheck.Test, " ")
	call := regexp.MustCompile(`\bchaos ([^&]*) 127\.0\.0\.1:` + port + ` ([^&]*)`).FindStringSubmatch(script)
	if call == nil {
		l.Fatalf("the health check of %s does not ask its port %s: %s", s.Name, port, script)
	}
	l.run(l.command(s, strings.Fields(call[1]+" "+addr+" "+call[2])))
}
