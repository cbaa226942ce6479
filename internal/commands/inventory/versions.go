package inventory

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"lockchaos/internal/commands/inventory/manifests"
)

// ecosystems has the name of the package registry of each language, as in the OSV schema.
var ecosystems = map[string]string{"go": "Go", "java": "Maven", "python": "PyPI", "javascript": "npm", "php": "Packagist", "ruby": "RubyGems"}

// packageNames has the packages of each library, by language. The package with the lock comes first.
var packageNames = map[string]map[string]string{
	"go": {
		"redsync":   "github.com/go-redsync/redsync/v4 github.com/go-redsync/redsync/v3 github.com/go-redsync/redsync",
		"redislock": "github.com/bsm/redislock", "rueidislock": "github.com/redis/rueidis github.com/valkey-io/valkey-go",
		"go-zero": "github.com/zeromicro/go-zero", "etcd": "go.etcd.io/etcd/client/v3 go.etcd.io/etcd",
		"ZooKeeper": "github.com/go-zookeeper/zk github.com/samuel/go-zookeeper", "Consul": "github.com/hashicorp/consul/api",
		"leader election": "k8s.io/client-go",
	},
	"java": {
		"Redisson": "org.redisson:redisson", "ZooKeeper": "org.apache.curator:curator-recipes",
		"ShedLock": "net.javacrumbs.shedlock:shedlock-provider-redis-spring net.javacrumbs.shedlock:shedlock-provider-redis-jedis4 " +
			"net.javacrumbs.shedlock:shedlock-provider-redis-lettuce net.javacrumbs.shedlock:shedlock-provider-jdbc-template net.javacrumbs.shedlock:shedlock",
		"Spring LockRegistry": "org.springframework.integration:spring-integration-redis org.springframework.integration:spring-integration-jdbc " +
			"org.springframework.integration:spring-integration",
		"etcd": "io.etcd:jetcd-core", "Hazelcast": "com.hazelcast:hazelcast", "lock4j": "com.baomidou:lock4j",
	},
	"python": {
		"redis-py": "redis", "valkey-py": "valkey", "python-redis-lock": "python-redis-lock", "ZooKeeper": "kazoo",
		"etcd": "etcd3", "Redlock": "redlock-py redlock aioredlock pottery", "tooz": "tooz", "django-pglock": "django-pglock",
	},
	"javascript": {"node-redlock": "redlock @sesamecare-oss/redlock", "redis-semaphore": "redis-semaphore", "etcd": "etcd3", "Consul": "consul"},
	"php":        {"symfony/lock": "symfony/lock", "Laravel": "laravel/framework illuminate/cache"},
	"ruby": {
		"redlock-rb": "redlock", "Suo": "suo", "activejob-uniqueness": "activejob-uniqueness", "with_advisory_lock": "with_advisory_lock",
		"sidekiq-unique-jobs": "sidekiq-unique-jobs", "ZooKeeper": "zk", "Consul": "diplomat",
	},
}

// importedPackages returns the packages of a library. If the file imports one of them, it returns only that one.
func importedPackages(language, library, text string) []string {
	all := strings.Fields(packageNames[language][library])
	if language == "java" && strings.Contains(text, "org.springframework.integration.jdbc.lock") && library == "Spring LockRegistry" {
		return []string{"org.springframework.integration:spring-integration-jdbc"}
	}
	if language != "javascript" && language != "go" {
		return all
	}
	for _, name := range all {
		if strings.Contains(text, `"`+name+`"`) || strings.Contains(text, `'`+name+`'`) || strings.Contains(text, `"`+name+`/`) {
			return []string{name}
		}
	}
	return all
}

// findVersions gives each lock the version of its library. A use of a wrapper gets that of the wrapper.
func (v *Inventory) findVersions(dir fs.FS) error {
	tree, known := manifests.New(dir), map[[3]string]*release{}
	for _, l := range v.Locks {
		origin := l
		for origin.through != nil && origin.through.inner != nil {
			origin = origin.through.inner
		}
		if len(origin.packages) == 0 {
			continue
		}
		form, unmet := formOf(l, origin), unmetNeeds(l, origin)
		key := [3]string{path.Dir(origin.File), origin.Library + " " + strings.Join(origin.packages, " "), fmt.Sprint(form, unmet)}
		if known[key] == nil {
			language := languages[path.Ext(origin.File)]
			ecosystem := ecosystems[language]
			version := tree.Version(origin.File, ecosystem, origin.packages)
			if version.Package != "" && !slices.Contains(strings.Fields(packageNames[language][origin.Library]), version.Package) {
				version.Precision, version.Text = manifests.Unresolved, "from "+version.Package+" "+version.Text // an alias for a fork
			}
			known[key] = newRelease(origin.Library, form, ecosystem, origin.packages[0], version, unmet...)
		}
		l.release = known[key]
	}
	v.unreadable = tree.Problems()
	return tree.Err()
}
