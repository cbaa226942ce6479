package remote

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/cluster"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/yamlfile"
)

// The roles that a member can have in a run.
const (
	RoleLock     = "lock"     // an independent lock node: one for single systems, five for Redlock
	RoleMaster   = "master"   // the first master of a group with failovers
	RoleReplica  = "replica"  // follows the master
	RoleSentinel = "sentinel" // watches the master and the replicas
	RoleResource = "resource" // stores the resource that the lock protects, in Redis
	RoleTokens   = "tokens"   // mints fencing tokens as a separate service
	RolePostgres = "postgres" // stores the resource in PostgreSQL, for scenarios that need it there
)

var roles = []string{RoleLock, RoleMaster, RoleReplica, RoleSentinel, RoleResource, RoleTokens, RolePostgres}

// Members are the available nodes, as listed in a cluster file or by flags.
type Members struct {
	Nodes []Member `yaml:"nodes"`
}

// Member is one node of a cluster file.
type Member struct {
	// Name appears in reports and messages.
	Name string `yaml:"name"`
	// Agent is the address of its agent, host:port. A plain server has no agent.
	Agent string `yaml:"agent,omitempty"`
	Plain `yaml:",inline"`
	// Roles are the roles that the member can have. In a run, the member has only one of them.
	Roles []string `yaml:"roles"`
}

// ReadMembers reads a cluster file. Errors about its content name the line.
func ReadMembers(path string) (*Members, error) {
	m := &Members{}
	if err := checkSecrets(path); err != nil {
		return nil, err
	}
	err := yamlfile.ReadFile(path, m, m.check)
	if e := (*yamlfile.Error)(nil); errors.As(err, &e) {
		e.Excerpt = "" // the lines may contain a secret
	}
	if err != nil {
		return nil, err
	}
	return m, nil
}

// ParseMembers reads members from flags like name=role+role@host:port.
func ParseMembers(flags []string) (*Members, error) {
	m := &Members{}
	for _, f := range flags {
		name, rest, ok := strings.Cut(f, "=")
		given, addr, ok2 := strings.Cut(rest, "@")
		if !ok || !ok2 {
			return nil, fmt.Errorf("--node %q: expected name=role@host:port, such as lock1=lock@10.0.0.5:7400", f)
		}
		m.Nodes = append(m.Nodes, Member{Name: name, Agent: addr, Roles: strings.Split(given, "+")})
	}
	if at, message := m.check(); message != "" {
		return nil, fmt.Errorf("--node: %s: %s", at, message)
	}
	return m, nil
}

// Plain lists the plain servers among the members, with their addresses.
func (m *Members) Plain() []string {
	var list []string
	for _, n := range m.Nodes {
		if n.isPlain() {
			list = append(list, fmt.Sprintf("%s (%s)", n.Name, n.Server))
		}
	}
	return list
}

var nameForm = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,62}$`)

// check returns the first error: its place in the file, and a message.
func (m *Members) check() (at, message string) {
	if len(m.Nodes) == 0 {
		return "nodes", "none given, expected at least one node"
	}
	names, agents := map[string]bool{}, map[string]string{}
	for i, n := range m.Nodes {
		at := fmt.Sprintf("nodes[%d]", i)
		if !nameForm.MatchString(n.Name) {
			return at + ".name", fmt.Sprintf("%q, expected small letters, digits, - and .", n.Name)
		}
		if names[n.Name] {
			return at + ".name", fmt.Sprintf("%q is listed twice", n.Name)
		}
		names[n.Name] = true
		if key, message := n.checkConnection(agents); message != "" {
			return at + "." + key, message
		}
		agents[n.address()] = n.Name
		if len(n.Roles) == 0 {
			return at + ".roles", "none given, expected some of " + strings.Join(roles, ", ")
		}
		for k, r := range n.Roles {
			if !slices.Contains(roles, r) {
				return fmt.Sprintf("%s.roles[%d]", at, k), fmt.Sprintf("%q%s", r, nearest.Instead(r, roles))
			}
			if slices.Index(n.Roles, r) != k {
				return fmt.Sprintf("%s.roles[%d]", at, k), fmt.Sprintf("%q is listed twice", r)
			}
		}
	}
	return "", ""
}

// address returns the address of a member.
func (m Member) address() string {
	return cmp.Or(m.Server, m.Agent)
}

// isPlain reports whether the member is a plain server, which has no agent.
func (m Member) isPlain() bool { return m.Server != "" }

// checkConnection checks the address of a member, and its other keys for the connection. taken maps
// the addresses of other members to their names.
func (m Member) checkConnection(taken map[string]string) (key, message string) {
	key = "agent"
	switch {
	case m.Agent != "" && m.Plain != Plain{}:
		return key, "the node also has settings of a plain server: use agent or server, not both"
	case m.isPlain():
		if key, message = m.Plain.check(m.Roles); message != "" {
			return key, message
		}
		key = "server"
	default:
		if err := CheckAddress(m.Agent); err != nil {
			return key, err.Error()
		}
	}
	if other := taken[m.address()]; other != "" {
		return key, fmt.Sprintf("node %[2]s already uses the address %[1]s", m.address(), other)
	}
	return "", ""
}

// CheckAddress checks that an address is host:port.
func CheckAddress(addr string) error {
	name, port, err := net.SplitHostPort(addr)
	if err != nil || name == "" {
		return fmt.Errorf("%q, expected host:port", addr)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
		return fmt.Errorf("%q: port %s is not between 1 and 65535", addr, port)
	}
	return nil
}

// roleOf returns the role that a member needs to run this node of a spec.
func roleOf(spec cluster.Spec, n cluster.NodeSpec) string {
	switch {
	case n.Kind == cluster.KindPostgres:
		return RolePostgres
	case n.Name == cluster.Resource:
		return RoleResource
	case n.Name == cluster.Tokens:
		return RoleTokens
	case n.Role == cluster.RoleReplica:
		return RoleReplica
	case n.Role == cluster.RoleSentinel:
		return RoleSentinel
	case slices.ContainsFunc(spec.Nodes, func(n cluster.NodeSpec) bool { return n.Role != cluster.RolePrimary }):
		return RoleMaster
	}
	return RoleLock
}
