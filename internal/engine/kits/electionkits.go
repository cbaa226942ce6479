//go:build !js

package kits

import (
	"slices"
	"strings"
)

// The files that each election of a language gets.
var (
	pythonElectionKit = []string{"hostkit.py", "hostkit_election.py", "hostkit_source.py"}
	nodeElectionKit   = []string{"hostkit.cjs", "hostkit_election.cjs", "hostkit_source.cjs"}
	javaElectionKit   = []string{"Hostkit.java", "HostkitElection.java"}
	goElectionKit     = []string{"gohost/hostkit.go", "gohost/hostkit_election.go"}

	electionKitFiles = slices.Concat(pythonElectionKit, nodeElectionKit, javaElectionKit, goElectionKit)
)

// ElectionKits lists the kits whose example is a leader election on Redis.
func ElectionKits() []Kit {
	return []Kit{
		{Name: "python", Example: "my_election.py", Command: "python3 my_election.py",
			files: filesIn("", pythonElectionKit, "hostkit_redis.py", "election/my_election.py")},
		{Name: "node", Example: "my_election.cjs", Command: "node my_election.cjs",
			files: filesIn("", nodeElectionKit, "hostkit_redis.cjs", "election/my_election.cjs")},
		{Name: "java", Example: "MyElection.java", Build: "javac -d build Hostkit*.java MyElection.java",
			Command: "java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp build MyElection",
			files:   filesIn("", javaElectionKit, "HostkitRedis.java", "election/MyElection.java")},
		{Name: "go", Example: "electionhost/my_election.go", Build: "go build -o electionhost/host electionhost/*.go", Command: "electionhost/host",
			files: filesIn("electionhost", goElectionKit, "gohost/hostkit_redis.go", "election/my_election.go")},
	}
}

// PostgresElectionKits lists the kits whose example is a leader election in a row of PostgreSQL. Each needs a driver,
// which its Build fetches.
func PostgresElectionKits() []Kit {
	// An election differs from the lock of its language only in these names.
	rename := strings.NewReplacer(
		"my_lock", "my_election", "MyLock", "MyElection", "lockhost", "electionhost",
		"hostkit_block", "hostkit_election", "HostkitBlock", "HostkitElection",
	).Replace
	var kits []Kit
	for _, lock := range PostgresKits() {
		files := map[string]string{}
		for name, source := range lock.files {
			files[rename(name)] = rename(source)
		}
		kits = append(kits, Kit{Name: lock.Name, Nodes: lock.Nodes, Example: rename(lock.Example),
			Build: rename(lock.Build), Command: rename(lock.Command), files: files})
	}
	return kits
}
