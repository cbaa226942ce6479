package libraries

// Mend is the setting with which a Redis client comes back after a failover behind one address.
type Mend struct {
	// Code is what a user writes, and Price what that costs. Options make the host of a library do the same.
	Code, Price string
	Options     []string
	// Otherwise says what to do if the client has no such setting.
	Otherwise string
}

const newClient = "Let your program close the client and make a new one when a command fails with READONLY"

// mends has the settings of each client, by the way of the failover. A client that comes back by itself needs none.
var mends = map[string]map[string]Mend{
	"redis-py": {
		"demoted": {
			Code: "Redis(…, retry_on_error=[redis.exceptions.ReadOnlyError])", Options: []string{"retry_on_readonly=true"},
			Price: "A command that got READONLY is sent again.",
		},
		"silent": {
			Code: "Redis(…, socket_timeout=5)", Options: []string{"socket_timeout=5s"},
			Price: "A command that blocks for longer, such as BLPOP, needs a client of its own.",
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
			Price: "Each connection is replaced every 5 s.",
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
