package netlab

import (
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

// network is a switch with machines. Each has a network namespace, and none has a route to the outside.
type network struct {
	t      *testing.T
	bridge *machine
	hosts  map[int]*machine
}

// machine is a network namespace, which ends with its last process.
type machine struct {
	t         *testing.T
	keeper    *exec.Cmd
	processes []*exec.Cmd
}

func address(n int) string { return fmt.Sprintf("10.9.0.%d", n) }

func mac(n int) string { return fmt.Sprintf("02:09:00:00:00:%02x", n) }

// newNetwork connects the machines 1 to size.
func newNetwork(t *testing.T, size int) *network {
	w := &network{t: t, bridge: newMachine(t), hosts: map[int]*machine{}}
	w.bridge.ip("link add switch type bridge", "link set switch up")
	for n := 1; n <= size; n++ {
		w.install(n, size)
		w.plug(n)
	}
	return w
}

// install makes a machine that is not yet plugged in. Its neighbours are static, as in a cloud: on a LAN, a failed ARP
// request would tell that a machine is gone.
func (w *network) install(n, size int) {
	m := newMachine(w.t)
	w.hosts[n] = m
	w.bridge.ip(fmt.Sprintf("link add port%d type veth peer name eth0 address %s netns %d", n, mac(n), m.keeper.Process.Pid), fmt.Sprintf("link set port%d up", n))
	commands := []string{"link set lo up", "address add " + address(n) + "/24 dev eth0", "link set eth0 up"}
	for other := 1; other <= size; other++ {
		commands = append(commands, fmt.Sprintf("neighbour add %s lladdr %s dev eth0 nud permanent", address(other), mac(other)))
	}
	m.ip(commands...)
}

func (w *network) plug(n int) { w.bridge.ip(fmt.Sprintf("link set port%d master switch", n)) }

func (w *network) unplug(n int) { w.bridge.ip(fmt.Sprintf("link set port%d nomaster", n)) }

// replace gives an unplugged machine a new network stack, which knows none of its connections.
func (w *network) replace(n int) {
	w.bridge.ip(fmt.Sprintf("link delete port%d", n))
	w.install(n, len(w.hosts))
}

func newMachine(t *testing.T) *machine {
	m := &machine{t: t, keeper: exec.Command("sleep", "infinity")}
	m.keeper.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	must(t, m.keeper.Start())
	t.Cleanup(func() {
		m.processes = append(m.processes, m.keeper)
		m.kill()
	})
	return m
}

func (m *machine) command(words ...string) *exec.Cmd {
	c := exec.Command("nsenter", append([]string{fmt.Sprintf("--net=/proc/%d/ns/net", m.keeper.Process.Pid)}, words...)...)
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return c
}

func (m *machine) ip(commands ...string) {
	c := m.command("ip", "-batch", "-")
	c.Stdin = strings.NewReader(strings.Join(commands, "\n"))
	output(m.t, c)
}

func (m *machine) start(c *exec.Cmd) {
	must(m.t, c.Start())
	m.processes = append(m.processes, c)
}

func (m *machine) signal(s syscall.Signal) {
	for _, c := range m.processes {
		must(m.t, c.Process.Signal(s))
	}
}

func (m *machine) kill() {
	m.signal(syscall.SIGKILL)
	for _, c := range m.processes {
		_ = c.Wait() // it reports the signal
	}
	m.processes = nil
}
