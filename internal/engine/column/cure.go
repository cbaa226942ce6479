package column

import (
	"slices"
	"strings"

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/libraries"
)

// This file has the settings that end an outage for which the client is to blame, and not the servers.

// Cure is one change of a client.
type Cure struct {
	Client string
	// Code is what a user writes, and Price what that costs. Without a Code, Otherwise says what to do.
	Code, Price, Otherwise string
	// Settings make a column do the same. Lock is the text of the column with them, or "" if we cannot run that.
	Settings []string
	Lock     string
	// Since is the first version of the client that has the setting, if we know a version without it.
	Since string

	against  string
	breaks   string // a library that waits with a blocking command
	withPool string // says where the setting goes if the program makes its own pool
}

// The troubles that a cure ends. Demoted and Silent are failovers behind one address.
const (
	Demoted      = "demoted"
	Silent       = "silent"
	LostMaster   = "sentinel" // the machine of the master, with its Sentinel, gives no answer
	LostMinority = "minority" // some of the independent servers give no answer
)

const (
	goRedis       = "go-redis"
	redsyncClient = "Go's redsync"

	redisPyPool = "With connection_pool=, give the setting to the ConnectionPool, because Redis(…) then ignores it."
	blocking    = "A command that blocks for longer, such as BLPOP, needs a client of its own."
	resends     = "ioredis sends unanswered commands again, so a slow acquire can block the lock for one lease. "
)

// cures has the fewest settings first. A client that comes back by itself needs none.
var cures = []Cure{
	{
		Client: goRedis, against: LostMaster, Settings: []string{"read_timeout=1s", "max_retries=-1"},
		Code:  "redis.FailoverOptions{…, ReadTimeout: time.Second, MaxRetries: -1}",
		Price: "A command fails after 1 s, and your code must repeat it. A release that fails leaves the lock until its lease ends.",
	},
	{
		Client: redsyncClient, against: LostMinority, Settings: []string{"breaker=true"},
		Code:  "the recipe in docs/redsync.md",
		Price: "You copy one file, and take each lock through it. Each process waits once for a lost server, for a twentieth of the lease.",
	},
	{
		Client: "redis-py", against: LostMaster, Settings: []string{"socket_timeout=1s"}, // version 6 asks a dead Sentinel 16 times
		Code: "Sentinel(…, socket_timeout=1)", Price: "A command fails after 1 s. " + blocking, breaks: "python-redis-lock",
		withPool: "With sentinel_kwargs=, give the setting there too, because the connections to the Sentinels then ignore it.",
	},
	{
		Client: "redis-py", against: Demoted, Settings: []string{"retry_on_readonly=true"},
		Code:  "Redis(…, retry_on_error=[redis.exceptions.ReadOnlyError])",
		Price: "A command that got READONLY is sent again.", Since: "4.1.0", withPool: redisPyPool,
	},
	{
		Client: "redis-py", against: Silent, Settings: []string{"socket_timeout=5s"},
		Code: "Redis(…, socket_timeout=5)", Price: blocking, withPool: redisPyPool,
	},
	// With the first setting alone, ioredis waits for the reply of a hung Sentinel. failoverDetector also ends the outage, but
	// in version 5 a failover during a reconnect then closes the client for good.
	{
		Client: "ioredis", against: LostMaster, Settings: []string{"socketTimeout=5s", "sentinelCommandTimeout=1s"},
		Code: "new Redis({…, socketTimeout: 5000, sentinelCommandTimeout: 1000})", Price: resends + blocking, Since: "5.4.0",
	},
	{
		Client: "ioredis", against: Demoted, Settings: []string{"reconnectOnError=true"},
		Code:  "new Redis(…, {reconnectOnError: (error) => error.message.includes('READONLY')})",
		Price: "The command that got READONLY still fails.",
	},
	{
		Client: "ioredis", against: Silent, Settings: []string{"socketTimeout=5s"},
		Code: "new Redis(…, {socketTimeout: 5000})", Price: resends + blocking, Since: "5.4.0",
	},
	{
		Client: "Redisson", against: Demoted,
		Otherwise: "Let your program close the client and make a new one when a command fails with READONLY. " +
			"If your service moves a DNS name, Redisson notices that by itself, but these runs do not",
	},
	{
		Client: "Redisson", against: Silent, Settings: []string{"pingConnectionInterval=2s"},
		Code: "useSingleServer().setPingConnectionInterval(2000)", Price: "Each connection sends a PING every 2 s.",
	},
	{
		Client: "Lettuce", against: Demoted, Settings: []string{"shareNativeConnection=false"},
		Code:  "LettuceConnectionFactory.setShareNativeConnection(false), without a pool",
		Price: "Each command opens a new connection, which is slow, above all with TLS.",
	},
	lettuceTimeout(Silent),
	lettuceTimeout(LostMaster),
	{
		Client: "rueidis", against: Demoted, Settings: []string{"conn_lifetime=5s"},
		Code: "ClientOption{ConnLifetime: 5 * time.Second}", Price: "Each connection is replaced every 5 s.", Since: "1.0.60",
	},
}

func lettuceTimeout(against string) Cure {
	return Cure{
		Client: "Lettuce", against: against, Settings: []string{"validateConnection=true", "commandTimeout=5s"},
		Code:  "LettuceConnectionFactory.setValidateConnection(true), and commandTimeout(Duration.ofSeconds(5)) in its LettuceClientConfiguration",
		Price: "A PING precedes each command. " + blocking,
	}
}

// Caveats returns the sentences that must stand beside Code, apart from Price.
func (c Cure) Caveats() (all []string) {
	if c.Since != "" {
		all = append(all, "The setting needs version "+c.Since+" or later.")
	}
	if c.withPool != "" {
		all = append(all, c.withPool)
	}
	if c.Code != "" && c.against != LostMinority {
		all = append(all, "A client that recovers sooner can also become a second holder sooner.")
	}
	return all
}

// CuresOf returns the cures of a client, which may have the name that it tells a server, such as "ioredis 5.8.2".
func CuresOf(client, against string) (all []Cure) {
	name, _, _ := strings.Cut(client, "(") // a framework adds its name in brackets
	for _, cure := range cures {
		if cure.against == against && strings.HasPrefix(strings.ToLower(name)+" ", strings.ToLower(cure.Client)+" ") {
			all = append(all, cure)
		}
	}
	return all
}

// Trouble names what can keep a client from servers that work. It is "" if the column has no other server to go to.
func (c *Column) Trouble() string {
	switch {
	case c.System.Service != cluster.KindRedis:
		return ""
	case c.System.Sentinels > 0:
		return LostMaster
	case c.System.OneAddress:
		return Silent
	case c.System.Quorum() > 1:
		return LostMinority
	}
	return ""
}

// Cures returns the candidates for the column, with the fewest settings first. It leaves out those that the column
// has already, and those that conflict with its settings or its library. A user's adapter has none: see CuresOf.
func (c *Column) Cures(against string) (all []Cure) {
	for _, cure := range CuresOf(c.Client, against) {
		switch isRecipe := against == LostMinority; {
		case isRecipe && c.Lock.Breaker, cure.breaks != "" && strings.HasPrefix(c.Text, cure.breaks):
		case cure.Settings == nil, isRecipe && c.External(): // only the built-in lock has the recipe
			all = append(all, cure)
		default:
			cure.Lock = withSettings(c.Text, cure.Settings)
			if _, err := parse(cure.Lock, c.settings); err == nil && cure.Lock != c.Text {
				all = append(all, cure)
			}
		}
	}
	return all
}

// withSettings returns the text of a lock with settings, in place of those of the same names.
func withSettings(text string, settings []string) string {
	parts := strings.Split(text, ":")
	isIn := func(setting string) bool { return slices.Contains(parts[1:], setting) }
	return strings.Join(append(parts[:1:1], merged(parts[1:], slices.DeleteFunc(slices.Clone(settings), isIn)...)...), ":")
}

func (c *Column) client() string {
	if h, _ := libraries.OfCommand(c.Command); h != nil && c.System.Service == "" {
		return h.Client()
	}
	switch {
	case c.External(), c.System.Service != "":
		return ""
	case usesRedsync(c.System):
		return redsyncClient
	}
	return goRedis
}
