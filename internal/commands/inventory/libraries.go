package inventory

import "strings"

// library describes the code that uses one lock library. To add a library, add an entry to
// libraries, and an example to testdata.
//
// The patterns are regular expressions. They see code without comments. In a pattern, {lock} stands
// for the variable that holds the lock, with the dot or arrow after it. {key} stands for the key of
// the lock.
type library struct {
	name  string
	in    string // the languages, separated by spaces; "" for all
	marks string // texts, separated by spaces; a file without any of them is skipped

	take          string // matches the call that creates or takes a lock; ends with an opening bracket if arguments follow
	args          string // matches the arguments of a lock; "" if all calls are locks
	text          bool   // take is also searched in strings, for example in SQL
	byHand        bool   // the call also has other uses, as SET NX does; it is a lock only if the code around it mentions one
	returnsResult bool   // the result of take says whether the host has the lock
	encloses      bool   // the call runs the work, and releases the lock before it returns
	untilCommit   bool   // the lock ends with the transaction

	key     int    // index of the key among the arguments; a context.Context at the start does not count
	ttl     string // matches the arguments of a lock with a TTL; "" if the library always sets a TTL
	expire  string // matches a call that sets the TTL afterwards
	acquire string // matches calls whose result says whether the host has the lock
	check   string // matches the check that the code must make before it relies on the lock
	release string // matches the release
	reports string // matches calls whose result says that the lock was lost
	del     string // matches calls that delete the key without checking the owner

	hook    string                             // the method that hands the lock to a framework, and so is no wrapper
	forever func(x *site, start, end int) bool // reports a missing TTL, if the arguments do not tell

	ignoresLoss func(x *site, start, end int) bool // reports that the code does not look at the signal of a lost lock
	watchdog    bool                               // the library renews the lock, unless the call that takes it has a lease time
}

// byHand is the library name of a lock that the code builds from Redis commands.
const byHand = "SET NX by hand"

// libraries lists all known lock libraries. If two entries match the same code, the first one
// counts.
var libraries = []library{
	// Go
	{name: "etcd", in: "go", marks: "v3/concurrency clientv3/concurrency",
		take:    `\bconcurrency\.(?:NewMutex|NewLocker|NewElection)\(`,
		acquire: `{lock}(?:(?:Try)?Lock|Campaign)\(\s*\w`},
	{name: "redsync", in: "go", marks: "/redsync",
		take:    `\.NewMutex\(`,
		acquire: `{lock}(?:Try)?Lock(?:Context)?\(`, release: `{lock}Unlock(?:Context)?\(`,
		reports: `{lock}(?:Unlock|Extend)(?:Context)?\(`},
	{name: "redislock", in: "go", marks: "bsm/redislock",
		take:    `\.Obtain\(`,
		release: `{lock}Release\(`, reports: `{lock}(?:Release|Refresh)\(`},
	{name: "rueidislock", in: "go", marks: "/rueidislock /valkeylock",
		take: `\.(?:Try|Force)?WithContext\(`, args: `^[^,]+,\s*\S`, ignoresLoss: contextDropped},
	{name: "Consul", in: "go", marks: "hashicorp/consul/api",
		take:    `\.(?:LockKey|LockOpts|SemaphorePrefix|SemaphoreOpts)\(|\bKV\(\)\.Acquire\(`,
		acquire: `{lock}(?:Lock|Acquire)\(`, release: `{lock}(?:Unlock|Release)\(`},
	{name: "ZooKeeper", in: "go", marks: "go-zookeeper/",
		take:    `\bzk\.NewLock\(`,
		acquire: `{lock}Lock(?:WithData)?\(`, release: `{lock}Unlock\(`},
	{name: "leader election", in: "go", marks: "tools/leaderelection LeaderElectionID:",
		take: `\bleaderelection\.(?:RunOrDie|NewLeaderElector)\(|\bLeaderElectionID:`},
	{name: "go-zero", in: "go", marks: "stores/redis", take: `\bredis\.NewRedisLock\(`,
		acquire: `{lock}Acquire(?:Ctx)?\(`, release: `{lock}Release(?:Ctx)?\(`, reports: `{lock}Release(?:Ctx)?\(`},
	{name: byHand, in: "go", marks: "SetNX( Setnx", byHand: true, returnsResult: true,
		take: `\.Set(?:NX|nx(?:Ex)?(?:Ctx)?)\(`, ttl: `,\s*(?:[^0\s,]|0[^,\s])[^,]*$`,
		expire: `\.P?Expire\w*\(\s*(?:[\w.()]+,\s*)?{key},`, del: `\.(?:Del|Unlink)\(\s*(?:[\w.()]+,\s*)?{key}\s*\)`},
	{name: byHand, in: "go", marks: "SetArgs(", byHand: true, returnsResult: true,
		take: `\.SetArgs\(`, args: `"(?i:nx)"`, ttl: `\bTTL:|\bExpireAt:`,
		expire: `\.P?Expire\w*\(\s*[\w.()]+,\s*{key},`, del: `\.(?:Del|Unlink)\(\s*[\w.()]+,\s*{key}\s*\)`},
	{name: byHand, in: "go", marks: ".Nx()", byHand: true, returnsResult: true, // valkey-go and rueidis
		take: `\.Do\(`, args: `\.Set\(\).*\.Nx\(\)`, ttl: `\.(?:Ex|Px)\w*\(`},

	// Java and Kotlin
	{name: "Redisson", in: "java", marks: "org.redisson", watchdog: true,
		take: `\.get(?:Fair|Spin|Fenced|Multi|Red|ReadWrite)?Lock\(`, args: `\S`,
		acquire: `{lock}tryLock\(`, release: `{lock}(?:unlock|forceUnlock)\(`},
	{name: "ShedLock", in: "java", marks: "shedlock",
		take: `@SchedulerLock\(|\bnew LockConfiguration\(`},
	{name: "Spring LockRegistry", in: "java", marks: "LockRegistry",
		take: `\b\w*(?i:registry)\w*\.obtain\(`, acquire: `{lock}tryLock\(`, release: `{lock}unlock\(`},
	{name: "ZooKeeper", in: "java", marks: "org.apache.curator",
		take:    `\b(?:InterProcess\w*(?:Mutex|Lock|SemaphoreV2)|LeaderLatch|LeaderSelector)\(`,
		acquire: `{lock}acquire\(\s*\w`, release: `{lock}release\(`},
	{name: "etcd", in: "java", marks: "io.etcd.jetcd",
		take: `\b\w*(?i:lock)\w*(?:\(\))?\.lock\(`, args: `,`},
	{name: "Consul", in: "java", marks: "consul", take: `\.acquireLock\(`, returnsResult: true},
	{name: "leader election", in: "java", marks: "leaderelection LeaderInitiator",
		take: `\bLeader(?:Elector|Initiator)\(|\.leaderElector\(`},
	{name: "Hazelcast", in: "java", marks: "com.hazelcast", take: `\.getCPSubsystem\(\)\s*\.getLock\(`,
		acquire: `{lock}tryLock\(`, release: `{lock}unlock\(`},
	{name: "lock4j", in: "java", marks: "lock4j", take: `@Lock4j\(`},
	{name: byHand, in: "java", marks: "setIfAbsent(", byHand: true, returnsResult: true,
		take: `\.setIfAbsent\(`, args: `,`, ttl: `,.*,|\bDuration\b|(?i:ttl|timeout|expir)`,
		expire: `\.(?:expire(?:At)?|set)\(\s*{key},`, del: `\.(?:delete|unlink)\(\s*{key}\s*\)`},
	{name: byHand, in: "java", marks: `nx() setnx( "NX" "nx"`, byHand: true, returnsResult: true,
		take: `\.set(?:nx)?\(`, args: `\bnx\(\)|"(?i:nx)"|^[^,()]+,[^,()]+$`, ttl: `\b(?:ex|px|exAt|pxAt)\(|"(?i:ex|px)"`,
		expire: `\.p?expire(?:At)?\(\s*{key},`, del: `\.(?:del|unlink)\(\s*{key}\s*\)`},

	// Python
	pythonLock("valkey-py", "valkey", `(?i:\w*(?:valkey|client|conn|connection|cache)|r|vk?)`),
	pythonLock("redis-py", "redis core.cache", `(?i:\w*(?:redis|client|conn|connection|cache|rdb)|r)`),
	{name: "python-redis-lock", in: "python", marks: "redis_lock",
		take: `\bredis_lock\.Lock\(`, ttl: `\bexpire\s*=\s*[^\sN]|\*\*`,
		acquire: `{lock}acquire\(\s*(?:False|blocking\s*=\s*False|.*\btimeout\b)`, release: `{lock}release\(`},
	{name: "ZooKeeper", in: "python", marks: "kazoo",
		take: `\.(?:Lock|ReadLock|WriteLock|Semaphore|Election)\(`, args: `\S`,
		acquire: `{lock}acquire\(\s*(?:False|blocking\s*=\s*False)`, release: `{lock}release\(`},
	pythonLockClass("valkey-py", "valkey"),
	pythonLockClass("redis-py", "redis"),
	{name: "etcd", in: "python", marks: "etcd3", take: `\b(?i:\w*etcd\w*|client)\.lock\(`,
		acquire: `{lock}acquire\(`, release: `{lock}release\(`},
	{name: "redis-py", in: "python", marks: ".lock(", // a client from another file
		take: `\b(?i:\w*(?:cache|store|conn|connection|rds|rdb|kv)|r)(?:\([^()]*\))?\.lock\(`, args: `,\s*(?:blocking_)?timeout\s*=`,
		ttl: pythonLock("", "", "").ttl, acquire: pythonLock("", "", "").acquire, release: `{lock}release\(`},
	{name: "Consul", in: "python", marks: "consul", byHand: true, take: `\.kv\.put\(`, args: `\bacquire\s*=`, returnsResult: true},
	{name: "Redlock", in: "python", marks: "redlock Redlock", take: `\b(?i:dlm|\w*redlock\w*|\w*lock_manager)\.lock\(|\bRedlock\(\s*key=`},
	{name: "tooz", in: "python", marks: "tooz coordination", take: `\b(?i:\w*coord\w*)\.get_lock\(`},
	{name: "django-pglock", in: "python", marks: "pglock", take: `\bpglock\.advisory\(`},
	{name: "advisory lock", in: "python", marks: "func.pg_", take: `\bfunc\.pg_(?:try_)?advisory_(?:xact_)?lock(?:_shared)?\(`},
	{name: "lock in a cache", in: "python", marks: "cache.add(", byHand: true, returnsResult: true,
		take: `\bcache\.add\(`, del: `\bcache\.delete\(\s*{key}\s*\)`},
	{name: "leader election", in: "python", marks: "leaderelection", take: `\bLeaderElection\(`},
	{name: byHand, in: "python", marks: "nx=", byHand: true, returnsResult: true,
		take: `\.set\(`, args: `\bnx\s*=\s*True`, ttl: `\b(?:ex|px|exat|pxat)\s*=\s*[^\sN]|\*\*`,
		expire: `\.p?expire(?:at)?\(\s*{key},`, del: `\.(?:delete|unlink)\(\s*{key}\s*\)`},
	{name: byHand, in: "python", marks: "setnx(", byHand: true, returnsResult: true,
		take: `\.setnx\(`, ttl: `^$`,
		expire: `\.p?expire(?:at)?\(\s*{key},`, del: `\.(?:delete|unlink)\(\s*{key}\s*\)`},

	// JavaScript and TypeScript
	{name: "node-redlock", in: "javascript", marks: "redlock", ignoresLoss: signalUnused,
		take: `\b(?i:\w*redlock)\.(?:acquire|using|lock|disposer)\(`, release: `{lock}(?:release|unlock)\(`},
	{name: "node-redlock", in: "javascript", marks: "redlock Redlock", ignoresLoss: signalUnused,
		take: `\.(?:acquire|using|lock)\(`, args: `^\s*\[.*\],|^[^,]+,\s*(?:\d|[\w.]*(?i:ttl|duration))`, release: `{lock}(?:release|unlock)\(`},
	{name: "redis-semaphore", in: "javascript", marks: "redis-semaphore", take: `\bnew (?:Redlock)?(?:Mutex|(?:Multi)?Semaphore)\(`,
		acquire: `{lock}tryAcquire\(`, release: `{lock}release\(`},
	{name: "Consul", in: "javascript", marks: "consul", take: `\b(?i:\w*consul)\.lock\(`},
	{name: "etcd", in: "javascript", marks: "etcd3", take: `\b(?i:\w*etcd\w*|client)\.(?:lock|election)\(`},
	{name: byHand, in: "javascript", marks: `'NX' "NX" 'nx' "nx" NX:`, byHand: true, returnsResult: true,
		take: `\.set\(`, args: `['"](?i:nx)['"]|\bNX:\s*true`, ttl: `['"](?i:ex|px|exat|pxat)['"]|\b(?:EX|PX|EXAT|PXAT|expiration):`,
		expire: `\.(?i:p?expire(?:at)?)\(\s*{key},`, del: `\.(?:del|unlink)\(\s*\[?\s*{key}\s*\]?\s*\)`},
	{name: byHand, in: "javascript", marks: "setnx( setNX(", byHand: true, returnsResult: true,
		take: `\.set(?:nx|NX)\(`, ttl: `^$`,
		expire: `\.(?i:p?expire(?:at)?)\(\s*{key},`, del: `\.(?:del|unlink)\(\s*\[?\s*{key}\s*\]?\s*\)`},

	// PHP
	{name: "symfony/lock", in: "php", marks: `Component\Lock`,
		take:    `->createLock(?:FromKey)?\(`,
		acquire: `{lock}acquire\(\s*(?:false\s*)?\)`, release: `{lock}release\(`},
	{name: "Laravel", in: "php", marks: "Cache::",
		take: `\bCache::(?:store\([^()]*\)->)?lock\(`, ttl: `,\s*[^\s0]`,
		acquire: `{lock}get\(\s*\)`, release: `{lock}release\(`, reports: `{lock}release\(`},
	{name: "Laravel", in: "php", marks: "withoutOverlapping onOneServer", take: `->(?:withoutOverlapping|onOneServer)\(`},
	{name: "Laravel", in: "php", marks: "WithoutOverlapping", take: `\bnew [\w\\]*WithoutOverlapping\(`, hook: "middleware", forever: overlapForever},
	{name: "Laravel", in: "php", marks: "ShouldBeUnique", take: `\bclass \w+\s[^{;]*\bShouldBeUnique(?:UntilProcessing)?\b`, forever: uniqueForever},
	{name: "lock in a cache", in: "php", marks: "Cache::add(", byHand: true, returnsResult: true,
		take: `\bCache::add\(`, ttl: `,.*,`, del: `\bCache::forget\(\s*{key}\s*\)`},
	{name: byHand, in: "php", marks: `'NX' "NX" 'nx' "nx"`, byHand: true, returnsResult: true,
		take: `(?:->|::)set\(`, args: `['"](?i:nx)['"]`, ttl: `['"](?i:ex|px|exat|pxat)['"]`,
		expire: `(?:->|::)(?i:p?expire(?:at)?)\(\s*{key},`, del: `(?:->|::)(?:del|unlink)\(\s*\[?\s*{key}\s*\]?\s*\)`},
	{name: byHand, in: "php", marks: "setnx( setNx(", byHand: true, returnsResult: true,
		take: `(?:->|::)set(?:nx|Nx)\(`, ttl: `^$`,
		expire: `(?:->|::)(?i:p?expire(?:at)?)\(\s*{key},`, del: `(?:->|::)(?:del|unlink)\(\s*\[?\s*{key}\s*\]?\s*\)`},

	// Ruby
	{name: "redlock-rb", in: "ruby", marks: "Redlock", take: `\b(?i:\w*(?:lock|dlm)\w*)\.lock!?\(`},
	{name: "redlock-rb", in: "ruby", marks: "Redlock", take: `\.lock!?\(`, args: `,`},
	{name: "redlock-rb", in: "ruby", marks: "redlock REDLOCK lock_manager LOCK_MANAGER", take: `\b(?i:\w*redlock\w*|lock_manager)\.lock!?\(`, args: `,\s*(?:\d[\d_]{2}|.*(?i:ttl|_ms))`},
	{name: "Suo", in: "ruby", marks: "Suo::", take: `\bSuo::Client::\w+\.new\(`, release: `{lock}unlock\(`},
	{name: "activejob-uniqueness", in: "ruby", marks: ":until_ :while_", take: `\bunique\(`, args: `^\s*:(?:until|while)_`},
	{name: "with_advisory_lock", in: "ruby", marks: "with_advisory_lock", take: `\bwith_advisory_lock(?:_result)?!?\(`},
	{name: "advisory lock", in: "ruby", marks: "get_advisory_lock", take: `\.get_advisory_lock\(`, returnsResult: true},
	{name: "sidekiq-unique-jobs", in: "ruby", marks: "sidekiq_options", text: true, take: `\block:\s*:(?:until|while)_\w+`},
	{name: "lock in a cache", in: "ruby", marks: "unless_exist:", byHand: true, returnsResult: true,
		take: `\bcache\.write\(`, args: `\bunless_exist:\s*true`, ttl: `\bexpire\w+:`, del: `\bcache\.delete\(\s*{key}\s*\)`},
	{name: "ZooKeeper", in: "ruby", marks: "ZK.new ZK::", take: `\.(?:locker|exclusive_locker|shared_locker|with_lock|election_candidate)\(`},
	{name: "Consul", in: "ruby", marks: "Diplomat", take: `\bDiplomat::Lock\.(?:acquire|wait_to_acquire)\(`},
	{name: byHand, in: "ruby", marks: "nx: setnx", byHand: true, returnsResult: true,
		take: `\.set\(`, args: `\bnx:\s*true`, ttl: `\b(?:ex|px|exat|pxat):`,
		expire: `\.p?expire(?:at)?\(\s*{key},`, del: `\.(?:del|unlink)\(\s*{key}\s*\)`},
	{name: byHand, in: "ruby", marks: "setnx", byHand: true, returnsResult: true,
		take: `\.setnx\(`, ttl: `^$`,
		expire: `\.p?expire(?:at)?\(\s*{key},`, del: `\.(?:del|unlink)\(\s*{key}\s*\)`},

	// C#
	{name: "RedLock.net", in: "c#", marks: "RedLockNet", take: `\.CreateLock(?:Async)?\(`, check: `\bIsAcquired\b|\.Status\b`},
	{name: "DistributedLock", in: "c#", marks: "Medallion.Threading",
		take: `\bnew \w*Distributed(?:Lock|ReaderWriterLock|Semaphore)\(|\b\w*(?i:provider)\w*\.(?:Create|Acquire|TryAcquire)\w*Lock(?:Async)?\(`},
	{name: "StackExchange.Redis", in: "c#", marks: "LockTake", take: `\.LockTake(?:Async)?\(`, returnsResult: true,
		release: `\.LockRelease(?:Async)?\(\s*{key}`, reports: `\.Lock(?:Release|Extend)(?:Async)?\(\s*{key}`,
		del: `\.KeyDelete(?:Async)?\(\s*{key}\s*\)`},
	{name: "Consul", in: "c#", marks: "Consul", take: `\b\w*(?i:consul|client)\w*\.(?:CreateLock|AcquireLock|ExecuteLocked)\(`},
	{name: "Hangfire", in: "c#", marks: "Hangfire", take: `\bDisableConcurrentExecution\(|\.AcquireDistributedLock\(`},
	{name: "leader election", in: "c#", marks: "LeaderElection", take: `\bnew LeaderElector\(`},
	{name: byHand, in: "c#", marks: "When.NotExists", byHand: true, returnsResult: true,
		take: `\.StringSet(?:Async)?\(`, args: `\bWhen\.NotExists\b`, ttl: `(?i:timespan|expir|ttl|timeout|duration)|^[^,]+,[^,]+,\s*(?:[^\snwW]|n[^u]|[wW][^h])`,
		expire: `\.KeyExpire(?:Async)?\(\s*{key},`, del: `\.KeyDelete(?:Async)?\(\s*{key}\s*\)`},

	// Any language
	{name: byHand, marks: "onlyIfDoesNotExist ONLY_IF_DOES_NOT_EXIST OnlyIfDoesNotExist", byHand: true, returnsResult: true, // Valkey GLIDE
		take: `\.(?:set|SetWithOptions)\(`, args: `(?i)only_?if_?does_?not_?exist`, ttl: `(?i)expiry`,
		expire: `\.p?expire\(\s*{key},`, del: `\.(?:del|delete|unlink)\(\s*\[\s*{key}\s*\]\s*\)`},
	{name: byHand, marks: `"NX" 'NX' "nx" 'nx' "SETNX" 'SETNX' "setnx" 'setnx'`, byHand: true, returnsResult: true,
		take: `\b(?i:do|call|execute|\w*command|\w*pipeline)\(`, args: `^(?:\w+,\s*)?[\[\s]*["'](?i:set["'],.*["']nx["']|setnx["'])`,
		key: 1, ttl: `["'](?i:ex|px|exat|pxat)["']`,
		expire: `\(\s*(?:\w+,\s*)?[\[\s]*["'](?i:p?expire)["'],\s*{key},`, del: `\(\s*(?:\w+,\s*)?[\[\s]*["'](?i:del|unlink)["'],\s*{key}\s*\]*\)`},

	// Strings in any language, and files with SQL or Lua
	{name: "advisory lock", marks: "advisory_lock advisory_xact_lock GET_LOCK( get_lock( sp_getapplock", text: true,
		take: `\bpg_(?:try_)?advisory_(?:xact_)?lock(?:_shared)?\(|(?i:\bSELECT\s+GET_LOCK)\(|\bsp_getapplock[\s"']`},
	{name: byHand, marks: "redis.call( server.call(", text: true, byHand: true,
		take: `\b(?:redis|server)\.call\(`, args: `^\s*['"](?i:set)['"],.*['"](?i:nx)['"]|^\s*['"](?i:setnx)['"]`, key: 1,
		ttl: `['"](?i:ex|px|exat|pxat)['"]`, expire: `\b(?:redis|server)\.call\(\s*['"](?i:p?expire)['"],\s*{key}`},
}

// pythonLock describes the method lock of redis-py, and of its fork for Valkey. client matches the name of
// the connection, or of a function that returns it.
func pythonLock(name, marks, client string) library {
	return library{name: name, in: "python", marks: marks, take: `\b` + client + `(?:\([^()]*\))?\.lock\(`, args: `\S`,
		ttl:     `\btimeout\s*=\s*[^\sN]|^[^,=]+,\s*[^\s,=N][^,=]*(?:,|$)|\*\*`,
		acquire: `{lock}acquire\(\s*(?:False|blocking\s*=\s*False|.*\bblocking_timeout\b)`, release: `{lock}release\(`}
}

// pythonLockClass describes their class Lock, which gets the connection first.
func pythonLockClass(name, module string) library {
	l := pythonLock(name, module+".lock "+module+".asyncio.lock", "")
	l.take, l.args, l.key, l.ttl = `\b(?:Redis|Valkey)?Lock\(`, `,`, 1, strings.Replace(l.ttl, `^[^,=]+,`, `^[^,=]+,[^,=]+,`, 1)
	return l
}
