// Package addresses replaces the addresses of servers in the replies of Redis, Sentinel and Redis
// Cluster, so that clients stay behind a proxy.
package addresses

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/protocol/resp"
)

// Map returns the address that clients must use instead of a server's. An empty host means the host
// of the server that replied.
type Map func(host, port string) (newHost, newPort string)

// For returns the function that rewrites the reply to a command, or nil if the reply has no
// addresses. Both words are in upper case.
func (m Map) For(command, subcommand string) func(reply []byte) []byte {
	switch command {
	case "INFO":
		return m.info
	case "ROLE":
		return m.role
	}
	switch command + " " + subcommand {
	case "SENTINEL GET-MASTER-ADDR-BY-NAME", "SENTINEL GET-PRIMARY-ADDR-BY-NAME":
		return m.pair
	case "SENTINEL MASTER", "SENTINEL MASTERS", "SENTINEL PRIMARY", "SENTINEL PRIMARIES",
		"SENTINEL SLAVES", "SENTINEL REPLICAS", "SENTINEL SENTINELS", "CLUSTER SHARDS":
		return m.fields
	case "CLUSTER SLOTS":
		return each(each(m.pair))
	case "CLUSTER NODES":
		return m.nodes
	case "CLUSTER REPLICAS", "CLUSTER SLAVES":
		return each(m.nodes)
	}
	return nil
}

// edit lets change replace elements of an array or map. Other replies stay as they are.
func edit(reply []byte, change func(elements [][]byte)) []byte {
	elements := resp.Elements(reply)
	if elements == nil {
		return reply
	}
	change(elements)
	return slices.Concat(reply[:bytes.IndexByte(reply, '\n')+1], bytes.Join(elements, nil))
}

func each(rewrite func([]byte) []byte) func([]byte) []byte {
	return func(reply []byte) []byte {
		return edit(reply, func(elements [][]byte) {
			for i, e := range elements {
				elements[i] = rewrite(e)
			}
		})
	}
}

// text returns a string or number, and "" for null.
func text(reply []byte) string {
	if bytes.HasPrefix(reply, []byte("$-")) {
		return ""
	}
	return resp.Text(reply)
}

// like encodes a value as a number if old is one, and otherwise as a string.
func like(old []byte, value string) []byte {
	if old[0] == ':' {
		return fmt.Appendf(nil, ":%s\r\n", value)
	}
	return fmt.Appendf(nil, "$%d\r\n%s\r\n", len(value), value)
}

// pair rewrites an array that begins with a host and a port.
func (m Map) pair(reply []byte) []byte {
	return edit(reply, func(e [][]byte) {
		if len(e) < 2 {
			return
		}
		host, port := m(text(e[0]), text(e[1]))
		e[0], e[1] = like(e[0], host), like(e[1], port)
		const otherNames = 3 // of the node, in CLUSTER SLOTS
		if len(e) > otherNames && resp.Elements(e[otherNames]) != nil {
			e[otherNames] = fmt.Appendf(nil, "%c0\r\n", e[otherNames][0])
		}
	})
}

// fields rewrites descriptions of servers at any depth. A description has names and values in turn.
func (m Map) fields(reply []byte) []byte {
	return edit(each(m.fields)(reply), func(e [][]byte) {
		find := func(names ...string) (values []int) {
			for _, name := range names {
				for i := 1; i < len(e); i += 2 {
					if text(e[i-1]) == name {
						values = append(values, i)
					}
				}
			}
			return values
		}
		replace := func(hosts, ports []int) {
			if len(hosts) == 0 || len(ports) == 0 {
				return
			}
			host, port := m(text(e[hosts[0]]), text(e[ports[0]]))
			for _, i := range hosts {
				e[i] = like(e[i], host)
			}
			for _, i := range ports {
				e[i] = like(e[i], port)
			}
		}
		replace(find("endpoint", "ip", "hostname"), find("port", "tls-port"))
		replace(find("master-host"), find("master-port"))
	})
}

// joined rewrites host:port. Redis puts no brackets around an IPv6 address.
func (m Map) joined(addr string) string {
	i := strings.LastIndexByte(addr, ':')
	if i < 0 {
		return addr
	}
	host, port := m(addr[:i], addr[i+1:])
	return host + ":" + port
}

// editText lets change replace the text of a string. Other replies stay as they are.
func editText(reply []byte, change func(string) string) []byte {
	_, body, _ := strings.Cut(string(reply), "\n")
	if reply[0] != '$' && reply[0] != '=' || body == "" {
		return reply
	}
	body = change(body[:len(body)-len("\r\n")])
	return fmt.Appendf(nil, "%c%d\r\n%s\r\n", reply[0], len(body), body)
}

// nodes rewrites lines such as "ID 10.0.0.1:6379@16379,hostname master …".
func (m Map) nodes(reply []byte) []byte {
	return editText(reply, func(body string) string {
		var b strings.Builder
		for line := range strings.Lines(body) {
			f := strings.SplitN(line, " ", 3)
			if len(f) == 3 {
				endpoint, _, _ := strings.Cut(f[1], ",")
				addr, _, _ := strings.Cut(endpoint, "@")
				f[1] = m.joined(addr) + endpoint[len(addr):]
			}
			b.WriteString(strings.Join(f, " "))
		}
		return b.String()
	})
}

// infoAddress matches a replica, the master of a replica, or a master of a Sentinel in the reply to INFO.
var infoAddress = regexp.MustCompile(`(\nslave\d+:ip=|\nmaster_host:|\nmaster\d+:.*,address=)([^,\s]+)(,port=|\r\nmaster_port:|:)(\d+)`)

// info rewrites the reply to INFO.
func (m Map) info(reply []byte) []byte {
	return editText(reply, func(body string) string {
		return infoAddress.ReplaceAllStringFunc(body, func(match string) string {
			parts := infoAddress.FindStringSubmatch(match)
			host, port := m(parts[2], parts[4])
			return parts[1] + host + parts[3] + port
		})
	})
}

// role rewrites the reply to ROLE.
func (m Map) role(reply []byte) []byte {
	return edit(reply, func(e [][]byte) {
		switch {
		case len(e) < 3:
		case text(e[0]) == "master":
			e[2] = each(m.pair)(e[2])
		default:
			host, port := m(text(e[1]), text(e[2]))
			e[1], e[2] = like(e[1], host), like(e[2], port)
		}
	})
}

// Redirect rewrites MOVED and ASK, with which a node of a cluster may answer any command.
func (m Map) Redirect(reply []byte) []byte {
	if reply[0] != '-' {
		return reply
	}
	if f := strings.Fields(string(reply)); len(f) == 3 && (f[0] == "-MOVED" || f[0] == "-ASK") {
		return fmt.Appendf(nil, "%s %s %s\r\n", f[0], f[1], m.joined(f[2]))
	}
	return reply
}

// Event rewrites the message in which a Sentinel announces a new master.
func (m Map) Event(reply []byte) []byte {
	return edit(reply, func(e [][]byte) {
		last := len(e) - 1
		if f := strings.Fields(text(e[last])); last >= 2 && text(e[last-1]) == "+switch-master" && len(f) == 5 {
			f[1], f[2] = m(f[1], f[2])
			f[3], f[4] = m(f[3], f[4])
			e[last] = like(e[last], strings.Join(f, " "))
		}
	})
}
