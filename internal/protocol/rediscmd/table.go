// Package rediscmd is the table of what the commands of Redis and Valkey do to a lock. It reads a
// command as a client sends it, or as a server passes it on to its replicas.
package rediscmd

import "strings"

// Action is what a command does to its keys.
type Action uint8

// The actions.
const (
	Unknown       Action = iota // the table does not have the command
	Read                        // changes no key
	SetValue                    // replaces each key by a string
	Increment                   // creates a counter, or raises it
	Expire                      // sets or removes the expiry of a key
	Delete                      // removes keys
	SetFields                   // sets fields of a hash
	ExpireFields                // sets or removes the expiry of fields
	DeleteFields                // removes fields
	AddMembers                  // adds to a sorted set
	DeleteMembers               // removes named members of a sorted set
	DeleteScores                // removes the members in a range of scores
	DeleteRanks                 // removes the members in a range of ranks
	Rename                      // moves the first key to the second
	Copy                        // copies the first key to the second
	Restore                     // replaces a key by an opaque value
	Flush                       // removes all keys without naming them
	Script                      // runs other commands
	OtherWrite                  // changes a value from which no owner can be told, such as a list
)

// Writes reports whether a replica refuses the action. For a script, its commands decide.
func (a Action) Writes() bool { return a != Unknown && a != Read && a != Script }

// row describes one command.
type row struct {
	action Action
	// syntax has one letter for each part after the name:
	//
	//	k  a key              K  keys up to the end       n  a count, and so many keys
	//	v  a value            P  keys with values         N  a count, and so many keys with values
	//	t  a time             f  fields up to the end     F  fields with values
	//	o  options            #  "FIELDS" and a count     c  the value to compare with
	//	-  any word           B  keys up to the last word, which is a timeout
	syntax string
	// The name of the command implies these options.
	only Condition
	unit Unit
	get  bool
}

var table = map[string]row{
	"SET":    {action: SetValue, syntax: "kvo"},
	"SETNX":  {action: SetValue, syntax: "kv", only: IfAbsent},
	"SETEX":  {action: SetValue, syntax: "ktv", unit: Seconds},
	"PSETEX": {action: SetValue, syntax: "ktv", unit: Milliseconds},
	"GETSET": {action: SetValue, syntax: "kv", get: true},
	"MSET":   {action: SetValue, syntax: "P"},
	"MSETNX": {action: SetValue, syntax: "P", only: IfAbsent},
	"MSETEX": {action: SetValue, syntax: "No"},
	"INCR":   {action: Increment, syntax: "k"},

	"EXPIRE":    {action: Expire, syntax: "kto", unit: Seconds},
	"PEXPIRE":   {action: Expire, syntax: "kto", unit: Milliseconds},
	"EXPIREAT":  {action: Expire, syntax: "kto", unit: AtSecond},
	"PEXPIREAT": {action: Expire, syntax: "kto", unit: AtMillisecond},
	"PERSIST":   {action: Expire, syntax: "k", unit: Persist},
	"GETEX":     {action: Expire, syntax: "ko", get: true},

	"DEL":     {action: Delete, syntax: "K"},
	"UNLINK":  {action: Delete, syntax: "K"},
	"GETDEL":  {action: Delete, syntax: "k", get: true},
	"DELEX":   {action: Delete, syntax: "ko"},
	"DELIFEQ": {action: Delete, syntax: "kc", only: IfEqual},

	"HSET":       {action: SetFields, syntax: "kF"},
	"HMSET":      {action: SetFields, syntax: "kF"},
	"HSETNX":     {action: SetFields, syntax: "kF", only: IfFieldsAbsent},
	"HINCRBY":    {action: SetFields, syntax: "kF", unit: Keep},
	"HSETEX":     {action: SetFields, syntax: "ko#F"},
	"HEXPIRE":    {action: ExpireFields, syntax: "kto#f", unit: Seconds},
	"HPEXPIRE":   {action: ExpireFields, syntax: "kto#f", unit: Milliseconds},
	"HEXPIREAT":  {action: ExpireFields, syntax: "kto#f", unit: AtSecond},
	"HPEXPIREAT": {action: ExpireFields, syntax: "kto#f", unit: AtMillisecond},
	"HPERSIST":   {action: ExpireFields, syntax: "k#f", unit: Persist},
	"HGETEX":     {action: ExpireFields, syntax: "ko#f", get: true},
	"HDEL":       {action: DeleteFields, syntax: "kf"},
	"HGETDEL":    {action: DeleteFields, syntax: "k#f", get: true},
	"HTTL":       {action: Read, syntax: "k#f"},
	"HPTTL":      {action: Read, syntax: "k#f"},

	"ZADD":             {action: AddMembers, syntax: "k"},
	"ZINCRBY":          {action: AddMembers, syntax: "k"},
	"ZREM":             {action: DeleteMembers, syntax: "kf"},
	"ZREMRANGEBYSCORE": {action: DeleteScores, syntax: "kvv"},
	"ZREMRANGEBYRANK":  {action: DeleteRanks, syntax: "kvv"},

	"RENAME":         {action: Rename, syntax: "kk"},
	"RENAMENX":       {action: Rename, syntax: "kk"},
	"COPY":           {action: Copy, syntax: "kk"},
	"RESTORE":        {action: Restore, syntax: "k"},
	"RESTORE-ASKING": {action: Restore, syntax: "k"},
	"FLUSHALL":       {action: Flush},
	"FLUSHDB":        {action: Flush},

	"EVAL":    {action: Script, syntax: "-n"},
	"EVALSHA": {action: Script, syntax: "-n"},
	"FCALL":   {action: Script, syntax: "-n"},
}

// The table knows only the names of these commands. INCREX must stay unknown: a server passes it on as a
// SET of the new count, which would look like a new owner.
const (
	otherWrites = `APPEND BITFIELD BITOP BLMOVE BLMPOP BLPOP BRPOP BRPOPLPUSH BZMPOP BZPOPMAX BZPOPMIN DECR DECRBY
		GEOADD GEORADIUS GEORADIUSBYMEMBER GEOSEARCHSTORE HINCRBYFLOAT INCRBY INCRBYFLOAT LINSERT LMOVE LMPOP LPOP
		LPUSH LPUSHX LREM LSET LTRIM MIGRATE MOVE PFADD PFDEBUG PFMERGE RPOP RPOPLPUSH RPUSH RPUSHX SADD SDIFFSTORE
		SETBIT SETRANGE SINTERSTORE SMOVE SORT SPOP SREM SUNIONSTORE SWAPDB XACK XADD XAUTOCLAIM XCLAIM XDEL XGROUP
		XREADGROUP XSETID XTRIM ZDIFFSTORE ZINTERSTORE ZMPOP ZPOPMAX ZPOPMIN ZRANGESTORE ZREMRANGEBYLEX ZUNIONSTORE
		ARDEL ARDELRANGE ARINSERT ARMSET ARRING ARSEEK ARSET TRIMSLOTS VADD VREM VSETATTR XACKDEL XCFGSET XDELEX
		XIDMPRECORD XNACK`
	reads = `ACL ASKING AUTH BITCOUNT BITFIELD_RO BITPOS CLIENT CLUSTER COMMAND CONFIG DBSIZE DEBUG DIGEST DISCARD DUMP
		ECHO EVAL_RO EVALSHA_RO EXEC EXISTS EXPIRETIME FCALL_RO FUNCTION GEODIST GEOHASH GEOPOS GEORADIUS_RO
		GEORADIUSBYMEMBER_RO GEOSEARCH GET GETBIT GETRANGE HELLO HEXISTS HEXPIRETIME HGET HGETALL HKEYS HLEN HMGET
		HPEXPIRETIME HRANDFIELD HSCAN HSTRLEN HVALS INFO KEYS LCS LINDEX LLEN LPOS LRANGE MEMORY MGET MULTI OBJECT
		PEXPIRETIME PFCOUNT PING PSUBSCRIBE PTTL PUBLISH PUBSUB PUNSUBSCRIBE RANDOMKEY REPLCONF REPLICAOF ROLE SCAN
		SCARD SCRIPT SDIFF SELECT SENTINEL SINTER SINTERCARD SISMEMBER SMEMBERS SMISMEMBER SORT_RO SPUBLISH
		SRANDMEMBER SSCAN SSUBSCRIBE STRLEN SUBSCRIBE SUBSTR SUNION SUNSUBSCRIBE TIME TOUCH TTL TYPE UNSUBSCRIBE
		UNWATCH WAIT WAITAOF WATCH XINFO XLEN XPENDING XRANGE XREAD XREVRANGE ZCARD ZCOUNT ZDIFF ZINTER ZINTERCARD
		ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANGE ZRANGEBYLEX ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYLEX
		ZREVRANGEBYSCORE ZREVRANK ZSCAN ZSCORE ZUNION
		ARCOUNT ARGET ARGETRANGE ARGREP ARINFO ARLASTITEMS ARLEN ARMGET ARNEXT AROP ARSCAN CLUSTERSCAN VCARD VDIM VEMB
		VGETATTR VINFO VISMEMBER VLINKS VRANDMEMBER VRANGE VSIM`
)

func init() {
	for action, names := range map[Action]string{OtherWrite: otherWrites, Read: reads} {
		for name := range strings.FieldsSeq(names) {
			table[name] = row{action: action}
		}
	}
}

// Named returns what the name of a command says about it, without its arguments.
func Named(name string) Command {
	name = strings.ToUpper(name)
	r := table[name]
	return Command{Name: name, Action: r.action, If: r.only, Expiry: Expiry{Unit: r.unit}, Get: r.get}
}
