package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/protocol/redisconf"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/repo"
)

// settingsPage has ~ in place of each backtick.
const settingsPage = `# Reference: settings

<!-- Made by "make names" from internal/cli/locksettings.go, settingspage_test.go and the locks themselves. -->

You configure a lock by appending settings to its name, as in ~--locks sentinel,sentinel:wait=1~. The options of each built-in lock are in [scenario-keys.md](scenario-keys.md#lock-systems). [How it works](how.md#words) defines terms such as lease and fencing token.

%s
## Where a setting works

A lock is written in the same way in ~hammer~, ~versus~, ~run~, ~explore~, ~replay~ and suites. ~redlock:nodes=3~ and ~redlock --nodes 3~ mean the same lock. If a command cannot run a lock, it says why and exits with 64.

| setting | limits |
| --- | --- |
| ~nodes~, ~replicas~ | ~explore~ needs independent Redis nodes or PostgreSQL, and runs ~redlock~ on 3 or 5 nodes. ~replay~ keeps the nodes of the saved run. |
| options of a client or a library, such as ~wait=1~ | All commands take them. ~run~, ~explore~ and ~replay~ also take them as ~--option wait=1~. |
| ~watchdog~ | ~explore~ refuses it, because it makes each renewal itself. |
| all other settings on this page | They change the servers, so only ~hammer~ and ~versus~ take them. A scenario sets its servers under [~nodes~](scenario-keys.md). |

If ~--locks~ has an adapter or a library, ~--nodes~ leaves the built-in locks on their own servers, except for ~--nodes managed~.

## Plain and hardened

A built-in lock without settings is called *plain*. It uses the defaults of Redis and of its client, except for [shorter timeouts and no snapshots](internals/methods.md#plain-locks), so its servers have no append-only file and no memory limit.

The setting ~:hardened~ adds the following safeguards. The table shows their values for a TTL of %s. A crashed Redis stays down for one TTL, and a crashed master also until it has been replaced.

%s
A hardened Redlock uses [our redsync wrapper](clients.md), unless you set another option of redsync. A hardened Sentinel lock also gives each acquire a timeout, and a failover that the Sentinels miss [costs minutes](limits.md#sentinels-timers).

For a library or your own lock, ~:hardened~ changes only the servers, so you must add ~WAIT~ and timeouts to the client yourself. Without ~:hardened~, the servers of such a lock have ~appendfsync everysec~, and may evict the lock when their memory is full. To give a built-in lock the same servers, append ~:appendonly=yes:maxmemory=1gb:maxmemory-policy=allkeys-lru~.

## Your config files

These settings test a copy of [your own Redis](your-redis.md):

%s
* A later ~:config=FILE~ overrides an earlier one, and ~:hardened~ overrides your files. An explicit value, such as ~:maxmemory=2gb~, overrides both.
* ~chaos~ does not follow ~include~ directives. For ~include memory.conf~, pass ~:config=redis.conf:config=memory.conf~, without renaming that file.
* Config files configure only the servers, not the client. Their total size is limited to 256 KB, not counting comments.

### Settings that the runs use

| Redis setting | how the test servers use it |
| --- | --- |
| ~appendonly~, ~appendfsync~ | The servers use your values, but ~appendfsync no~ becomes ~everysec~. With ~no-appendfsync-on-rewrite yes~, ~always~ also becomes ~everysec~. |
| ~save~ | A server with only snapshots counts as a server without persistence. Append ~:persistence=snapshots~ to test the default save points of Redis. |
| ~maxmemory~, ~maxmemory-policy~ | With a memory limit, ~volatile-*~ can evict the lock, and ~allkeys-*~ can also evict the token counter. The servers use the ~lru~ variant of your policy. |
| ~min-replicas-to-write~, ~min-replicas-max-lag~ | The servers use your values. |
| ~down-after-milliseconds~, ~cluster-node-timeout~ | The servers use your values, from 1 s to 5 min. For a timeout above 5 s, ~versus~ simulates the servers if it can, unless you pass ~--on local~. |
| ~num-slaves~, ~sentinel known-replica~ | The master gets that many replicas, or two if both settings are missing. |
| ~failover-timeout~ | The Sentinels use your value. Their [other timers](limits.md#sentinels-timers), ~parallel-syncs~ and ~repl-diskless-sync-delay~ keep the defaults of Redis. |
| ~quorum~, ~num-other-sentinels~ | The test always has three Sentinels, with a quorum of 2. If your group has another size or a higher quorum, each recovery time names how many Sentinels must be alive. A master without replicas, ~replica-priority 0~ and ~cluster-replica-no-failover yes~ become such a condition too. |

~chaos~ also reads the following settings, because they can stop writes or change a failover. It does not test them, and the output says so if your value could matter: %s.

### Assumed settings

If you leave out a Redis setting, ~chaos~ uses the default of Redis, and marks the value as *assumed*. There are two exceptions, because managed services evict keys:

* If you give ~maxmemory~ without a policy, ~chaos~ assumes ~maxmemory-policy volatile-lru~.
* If you give ~maxmemory-policy~ without ~maxmemory~, ~chaos~ assumes that there is a memory limit.

If all your other Redis settings have their default values, append ~:stock~, and the output marks none as assumed. ~--persistence~ and ~--down-after~ still apply, unless the lock's own settings or config files set a value.

## Settings of a managed Redis

The following settings adjust the imitation of a [managed Redis](your-redis.md). For example, ~--locks redis-py@8.2.1:nodes=managed:gap=15s:lag=false~ tests a failover with a 15 s outage and no replication lag.

%s
The servers of a managed Redis have a memory limit and ~maxmemory-policy volatile-lru~ by default. Append the Redis settings of your parameter group, and ~versus~ tests what happens when the memory is full.

## A staging server

* ~hammer --redis~ takes ~redis://USER:PASSWORD@HOST:PORT/DATABASE~, or ~rediss://~ for TLS. Other users of the machine can see a password in the URL, so prefer ~REDISCLI_AUTH~ or ~--password-file~.
* The limit in ~--rate~ includes the retries that a client makes by itself.
* A test on a staging server lasts at most two hours, and ~chaos replay~ cannot repeat it.

## Times for odds

The flags ~--work~ and ~--pauses~ of ~chaos odds~ take [a time or a distribution](commands.md#chaos-odds). Two or more percentiles without the name of a distribution give a log-normal one. Both flags also take a file with at least 20 measurements:

* one duration on each line, or a CSV table from Grafana, k6 or a spreadsheet;
* an nginx or Apache access log, with ~--unit ms~ or another unit if its durations are whole numbers;
* one scrape of a Prometheus histogram (~--column~ selects the metric);
* a GC log from Java (~-Xlog:gc*,safepoint~ or ~-Xloggc~) or Go (~GODEBUG=gctrace=1~).

If several processes share a GC log, also give the pause rate of one process, as in ~--pauses 6/h,gc.log~.
`

const settingsTTL = 10 * time.Second

func parseLock(text string) (*deployment.Deployment, error) {
	all, err := deployment.Parse([]string{text}, experiment.Servers{TTL: experiment.Given(settingsTTL)})
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

func settingsTable(settings []lockSetting) string {
	table := "| setting | effect |\n| --- | --- |\n"
	for _, s := range settings {
		table += fmt.Sprintf("| ~%s~ | %s |\n", s.example, s.meaning)
	}
	return table
}

// The test of hammer's advice looks for these costs in the page, and measures them.
func hardenedTable(t *testing.T) string {
	table := "| lock | safeguards | cost |\n| --- | --- | --- |\n"
	for _, l := range []struct{ name, cost string }{
		{"single", "Each restart stops the work for one TTL."},
		{"sentinel", "The work stops while no replica answers, and a failover takes longer."},
		{"redlock", "The work stops if three servers restart within one TTL."},
		{"postgres:standby=true", "Writes stop while the standby is down."},
	} {
		c, err := parseLock(l.name + ":" + deployment.Hardened)
		if err != nil {
			t.Fatal(err)
		}
		table += fmt.Sprintf("| ~%s~ | %s | %s |\n", l.name, strings.Join(c.Safeguards(), "; "), l.cost)
	}
	return table
}

func TestSettingsPage(t *testing.T) {
	var onlyRead []string
	for _, name := range redisconf.Names() {
		if !strings.Contains(settingsPage, "~"+name+"~") && !strings.Contains(settingsPage, "~"+name+" ") && name != redisconf.ClusterEnabled {
			onlyRead = append(onlyRead, "~"+name+"~")
		}
	}
	page := fmt.Sprintf(settingsPage, settingsTable(generalSettings), settingsTTL, hardenedTable(t), settingsTable(ownRedisSettings),
		strings.Join(onlyRead, ", "), settingsTable(managedSettings))
	golden.Check(t, repo.Path("docs/settings.md"), strings.ReplaceAll(page, "~", "`"))
}

// The error for an unknown setting lists those that a lock accepts.
func TestTheListedSettingsAreTheAcceptedOnes(t *testing.T) {
	var listed, accepted []string
	for _, s := range slices.Concat(generalSettings, ownRedisSettings, managedSettings) {
		name, _, _ := strings.Cut(s.example, "=")
		listed = append(listed, name)
	}
	for _, sys := range locks.Systems() {
		_, err := parseLock(sys.Name + ":no_such_setting=1")
		_, names, _ := strings.Cut(fmt.Sprint(err), "expected one of ")
		for name := range strings.FieldsSeq(strings.ReplaceAll(names, ",", "")) {
			accepted = append(accepted, name)
			_, isOption := locks.Options{}.Effective(sys)[name]
			if !isOption && redisconf.Name(name) == "" && !slices.Contains(listed, name) {
				t.Errorf("%s accepts the setting %s, which locksettings.go lacks", sys.Name, name)
			}
		}
	}
	for _, name := range listed {
		if !slices.Contains(accepted, name) {
			t.Errorf("no lock accepts the setting %s", name)
		}
	}
}

// managedSettings are on the page, but in no help.
var managedSettings = []lockSetting{
	{"gap=15s", "Sets how long no server is reachable during the fault dropped (default: a quarter of the TTL). A gap longer than the TTL never causes a violation."},
	{"lag=false", "Gives the replica all writes before it takes over, as MemoryDB promises. By default, the replica lacks the latest writes."},
	{"no_wait=true", "Makes the servers refuse the command WAIT, as ElastiCache Serverless does."},
}
