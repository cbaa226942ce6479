package inventory

import (
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// lockPackages has the packages that are only for locks: by language, and by the name of the library.
// Some of these libraries have no entry in libraries, so only their import is reported.
var lockPackages = map[string]map[string][]string{
	"go": {
		"redsync": {"/redsync"}, "redislock": {"bsm/redislock"}, "rueidislock": {"/rueidislock", "/valkeylock"},
		"leader election": {"tools/leaderelection"}, "pglock": {"/pglock"}, "dynamolock": {"/dynamolock"},
	},
	"java": {
		"Redisson": {"org.redisson.api.RLock"}, "ShedLock": {"javacrumbs.shedlock"}, "Spring LockRegistry": {"LockRegistry"},
		"ZooKeeper": {"recipes.locks", "recipes.leader"}, "lock4j": {"baomidou.lock"},
	},
	"python": {
		"Redlock": {" redlock", " aioredlock", " Redlock"}, "python-redis-lock": {"import redis_lock", "from redis_lock"},
		"redis-py": {" redis.lock", " redis.asyncio.lock"}, "valkey-py": {" valkey.lock", " valkey.asyncio.lock"},
		"django-pglocks": {" django_pglocks"}, "celery-once": {" celery_once"},
	},
	"javascript": {"node-redlock": {"redlock'", `redlock"`}, "redis-semaphore": {"redis-semaphore"}, "redis-lock": {"'redis-lock'", `"redis-lock"`}},
	"php":        {"symfony/lock": {`Component\Lock`}, "php-lock": {`malkusch\lock`, `Malkusch\Lock`}},
	"ruby":       {"redlock-rb": {"redlock"}, "Suo": {"'suo'", `"suo"`}, "redis-mutex": {"redis-mutex"}, "activejob-uniqueness": {"active_job/uniqueness"}},
	"c#":         {"RedLock.net": {"RedLockNet"}, "DistributedLock": {"Medallion.Threading"}},
}

// importLine matches an import in any language, also a line of an import block of Go.
var importLine = lazy.Compile(`^\s*(?:(?:import|from|use|using|require)\s|\}\s*from\s|(?:const|let|var)\s.*\b(?:require|import)\(|(?:\w+ )?"[\w./-]+"\s*$)`)

// importsIn returns the first import of each lock library in a file.
func importsIn(file, language, content string) (all []*Lock) {
	for library, packages := range lockPackages[language] {
		names := func(text string) bool {
			return slices.ContainsFunc(packages, func(p string) bool { return strings.Contains(text, p) })
		}
		if !names(content) {
			continue
		}
		lines := strings.Split(content, "\n")
		if i := slices.IndexFunc(lines, func(line string) bool { return names(line) && importLine.MatchString(line) }); i >= 0 {
			all = append(all, &Lock{File: file, Line: i + 1, Library: library, Code: oneLine(lines[i])})
		}
	}
	return all
}
