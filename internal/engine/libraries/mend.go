package libraries

import "strings"

// Mend is the setting with which a Redis client comes back after a failover behind one address.
type Mend struct {
	// Code is what a user writes, and Price what that costs. Options make the host of a library do the same.
	Code, Price string
	Options     []string
	// Since is the first version of the client that has the setting, if we know a version without it.
	Since string
	// WithPool says where the setting goes if the program makes its own pool.
	WithPool string
	// Otherwise says what to do if the client has no such setting.
	Otherwise string
}

// Caveats returns the sentences that must stand beside Code, apart from Price.
func (m Mend) Caveats() (all []string) {
	if m.Code == "" {
		return nil
	}
	if m.Since != "" {
		all = append(all, "The setting needs version "+m.Since+" or later.")
	}
	if m.WithPool != "" {
		all = append(all, m.WithPool)
	}
	return append(all, "A client that recovers sooner can also become a second holder sooner.")
}

const redisPyPool = "With connection_pool=, give the setting to the ConnectionPool, because Redis(…) then ignores it."

const newClient = "Let your program close the client and make a new one when a command fails with READONLY"

// mends has the settings of each client, by the way of the failover. A client that comes back by itself needs none.
var mends = map[string]map[string]Mend{
	"redis-py": {
		"demoted": {
			Code: "Redis(…, retry_on_error=[redis.exceptions.ReadOnlyError])", Options: []string{"retry_on_readonly=true"},
			Price: "A command that got READONLY is sent again.", Since: "4.1.0", WithPool: redisPyPool,
		},
		"silent": {
			Code: "Redis(…, socket_timeout=5)", Options: []string{"socket_timeout=5s"},
			Price: "A command that blocks for longer, such as BLPOP, needs a client of its own.", WithPool: redisPyPool,
		},
	},
	"ioredis": {
		"demoted": {
			Code: "new Redis(…, {reconnectOnError: (error) => error.message.includes('READONLY')})", Options: []string{"reconnectOnError=true"},
			Price: "The command that got READONLY still fails.",
		},
		"silent": {
			Code: "new Redis(…, {socketTimeout: 5000})", Options: []string{"socketTimeout=5s"},
			Price: "ioredis sends unanswered commands again. A command that blocks for longer, such as BLPOP, needs a client of its own.",
			Since: "5.4.0",
		},
	},
	"Redisson": {
		"demoted": {Otherwise: newClient + ". If your service moves a DNS name, Redisson notices that by itself, but these runs do not"},
		"silent": {
			Code: "useSingleServer().setPingConnectionInterval(2000)", Options: []string{"pingConnectionInterval=2s"},
			Price: "Each connection sends a PING every 2 s.",
		},
	},
	"Lettuce": {
		"demoted": {
			Code: "LettuceConnectionFactory.setShareNativeConnection(false), without a pool", Options: []string{"shareNativeConnection=false"},
			Price: "Each command opens a new connection, which is slow, above all with TLS.",
		},
		"silent": {
			Code:    "LettuceConnectionFactory.setValidateConnection(true), and commandTimeout(Duration.ofSeconds(5)) in its LettuceClientConfiguration",
			Options: []string{"validateConnection=true", "commandTimeout=5s"},
			Price:   "A PING precedes each command. A command that blocks for longer, such as BLPOP, needs a factory of its own.",
		},
	},
	"rueidis": {
		"demoted": {
			Code: "ClientOption{ConnLifetime: 5 * time.Second}", Options: []string{"conn_lifetime=5s"},
			Price: "Each connection is replaced every 5 s.", Since: "1.0.60",
		},
	},
}

// Mend returns the Redis client of the library, and its setting for a way of the fault failover. known is false if we have
// not looked for one.
func (h *Host) Mend(how string) (client string, m Mend, known bool) {
	client = h.library.recipe.Client
	m, known = mends[client][how]
	return client, m, known
}

// MendOf is like Host.Mend, for the text of a note with history.CodeClient, such as "ioredis 5.8.2".
func MendOf(announced, how string) (client string, m Mend, known bool) {
	for client, settings := range mends {
		rest, isClient := strings.CutPrefix(strings.ToLower(announced), strings.ToLower(client))
		if isClient && (rest == "" || rest[0] == ' ' || rest[0] == '(') { // a framework adds its name in brackets
			m, known = settings[how]
			return client, m, known
		}
	}
	return "", Mend{}, false
}
