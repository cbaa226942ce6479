package app

import (
	"cmp"
	"net"
	"os"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// This file keeps the command away from the servers in our own environment. A forgotten variable may lead to production.

// inherited is a variable that names a Redis, a Sentinel or a PostgreSQL.
type inherited struct {
	name       string
	isPostgres bool
	scheme     string   // empty unless the value is a URL
	path       string   // of a URL
	addresses  []string // as host:port, or only the host
}

var (
	serverURL = lazy.Compile(`(?i)^((?:jdbc:)?postgres[\w+]*|(?:redis|valkey|sentinel)[\w+-]*)://(?:[^/]*@)?([^/?#]*)(/\d+)?`)
	// connectionString matches the form of libpq that is no URL.
	connectionString = lazy.Compile(`(?:^|\s)dbname=`)
	// addressName matches names such as REDIS_CACHE_HOST, SENTINEL_NODES and PGHOST.
	addressName = lazy.Compile(`^(?:(?:\w+_)?(?:REDIS|VALKEY|SENTINEL|(POSTGRES(?:QL)?|PG))(?:_\w+_|_)?(?:HOSTS?|PORT|ADDRS?|ADDRESS(?:ES)?|NODES|ENDPOINTS?|URL)|(?:\w+_)?SENTINELS)$`)
	addressList = lazy.Compile(`^[\w.:\[\]-]+(?:[,; ]+[\w.:\[\]-]+)*$`)
)

func inheritedServers() (all []inherited) {
	for _, v := range os.Environ() {
		name, value, _ := strings.Cut(v, "=")
		url, named := serverURL.FindStringSubmatch(value), addressName.FindStringSubmatch(name)
		switch {
		case url != nil:
			all = append(all, inherited{name, strings.Contains(strings.ToLower(url[1]), "postgres"), url[1], url[3], strings.Split(url[2], ",")})
		case connectionString.MatchString(value):
			all = append(all, inherited{name: name, isPostgres: true, scheme: "postgresql"})
		case value != "" && slices.Contains([]string{"PGHOST", "PGHOSTADDR", "PGSERVICE"}, name): // PGHOST may be a directory
			all = append(all, inherited{name: name, isPostgres: true})
		case named != nil && addressList.MatchString(value):
			addresses := strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(",; ", r) })
			if stem, isHost := strings.CutSuffix(name, "HOST"); isHost && os.Getenv(stem+"PORT") != "" {
				addresses = []string{net.JoinHostPort(value, os.Getenv(stem+"PORT"))}
			} else if stem, isPort := strings.CutSuffix(name, "PORT"); isPort {
				if os.Getenv(stem+"HOST") != "" {
					continue // it changes with its host
				}
				addresses = []string{"127.0.0.1:" + value}
			}
			all = append(all, inherited{name: name, isPostgres: named[1] != "", addresses: addresses})
		}
	}
	return all
}

// inherited leaves out the variables whose addresses the user has allowed with --ignore.
func (s *Servers) inherited() []inherited {
	return slices.DeleteFunc(inheritedServers(), func(v inherited) bool { return slices.ContainsFunc(v.addresses, s.Names.ignored) })
}

// Unused returns the variables of the environment that name a kind of server for which s has no address.
func (s *Servers) Unused() (redis, postgres []string) {
	for _, v := range s.inherited() {
		if v.isPostgres && s.Postgres == "" {
			postgres = append(postgres, v.name)
		} else if !v.isPostgres && len(s.Redis) == 0 {
			redis = append(redis, v.name)
		}
	}
	return redis, postgres
}

// noPostgres replaces the address of PostgreSQL if the lab has none. Without any address, a client would try its default.
const noPostgres = "127.0.0.1:1"

// redirected returns the inherited variables with the addresses of the proxies.
func (lab *Lab) redirected() (env []string) {
	for _, v := range lab.servers.inherited() {
		addresses := lab.proxiesFor(v)
		host, port, _ := net.SplitHostPort(addresses[0])
		switch stem, isHost := strings.CutSuffix(v.name, "HOST"); {
		case v.scheme != "":
			env = append(env, v.name+"="+lab.urlFor(v, addresses[0]))
		case isHost && strings.Contains(os.Getenv(v.name), ":"):
			env = append(env, v.name+"="+addresses[0])
		case isHost:
			env = append(env, v.name+"="+host, stem+"PORT="+port)
		case strings.HasSuffix(v.name, "PORT"):
			env = append(env, v.name+"="+port)
		case v.name == "PGHOSTADDR", v.name == "PGSERVICE": // environment removes them
			env = append(env, "PGHOST="+host, "PGPORT="+port)
		default:
			env = append(env, v.name+"="+strings.Join(addresses, ","))
		}
	}
	return env
}

// proxiesFor returns at least one address. A server of Redlock keeps its own proxy, which its port identifies.
func (lab *Lab) proxiesFor(v inherited) (addresses []string) {
	if v.isPostgres && lab.database == nil {
		return []string{noPostgres}
	} else if v.isPostgres {
		return []string{lab.database.addr}
	}
	for _, address := range v.addresses {
		if proxy := lab.frontFor(address).addr; !slices.Contains(addresses, proxy) {
			addresses = append(addresses, proxy)
		}
	}
	return addresses
}

func (lab *Lab) frontFor(address string) *redisFront {
	portOf := func(address string) string { return address[strings.LastIndex(address, ":")+1:] }
	i := slices.IndexFunc(lab.redis, func(f *redisFront) bool { return f.url.Host == address })
	if i < 0 {
		i = slices.IndexFunc(lab.redis, func(f *redisFront) bool {
			return portOf(f.addr) == portOf(address) || portOf(f.url.Host) == portOf(address)
		})
	}
	return lab.redis[max(i, 0)]
}

// urlFor keeps what the application needs of an inherited URL: the driver of SQLAlchemy, or the database of Redis.
func (lab *Lab) urlFor(v inherited, address string) string {
	db := lab.database
	switch {
	case !v.isPostgres:
		u := lab.frontFor(address).url
		u.Host, u.Path = address, cmp.Or(v.path, u.Path)
		if strings.Contains(v.scheme, "sentinel") {
			u.Scheme = v.scheme
		}
		return u.String()
	case db == nil:
		return v.scheme + "://" + address + "/none"
	case strings.HasPrefix(v.scheme, "jdbc:"):
		return db.jdbc() + "&user=" + escape(db.settings.User) + "&password=" + escape(db.settings.Password)
	}
	u := db.url
	u.Scheme, u.Host = v.scheme, address
	return u.String()
}
