// Package zookeeper starts the members of a ZooKeeper cluster, and records every change of a lock
// there.
package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/cluster/local/process"
	"lockchaos/cluster/local/service"
	"lockchaos/cluster/local/wire"
)

// Service is a cluster of ZooKeeper servers.
var Service = service.Service{
	Kind: "zookeeper", Name: "ZooKeeper",
	For: "run published, --lock go-zookeeper", Install: "apt-get install libzookeeper-java default-jre-headless",
	Find: find, New: service.Clustered(command), Probe: probe,
	Observe: func(t service.Target) service.Observer { return &observer{Target: t} },
}

// jars are the files of Debian's package libzookeeper-java, and a library that logs to the standard
// error.
const jars = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar"

// find returns the path of a file whose name contains ZooKeeper's version, or "" if ZooKeeper or
// Java is missing.
func find() string {
	files, _ := filepath.Glob("/usr/share/java/zookeeper-[0-9]*.jar")
	if _, err := exec.LookPath("java"); err != nil || len(files) == 0 {
		return ""
	}
	return files[0]
}

// settings of a member, with limits in ticks. A session ends up to one tick late. The backlog holds
// the probes that come before a member accepts connections.
const settings = `tickTime=50
initLimit=200
syncLimit=100
maxSessionTimeout=86400000
maxClientCnxns=0
clientPortListenBacklog=4096
admin.enableServer=false
clientPortAddress=127.0.0.1
`

func command(all []*process.Member, m *process.Member, dir string, port int) *exec.Cmd {
	config := settings + fmt.Sprintf("dataDir=%s\nclientPort=%d\n", dir, port)
	for i, p := range all {
		config += fmt.Sprintf("server.%d=127.0.0.1:%d:%d\n", i+1, p.Peer.Number, p.Election.Number)
	}
	file := filepath.Join(dir, "zoo.cfg")
	cmd := exec.Command("java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", // for a fast start
		"-Dzookeeper.forceSync=no", // without fsync, a killed process still loses nothing
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Dorg.slf4j.simpleLogger.showDateTime=true",
		"-cp", jars, "org.apache.zookeeper.server.quorum.QuorumPeerMain", file)
	cmd.Err = errors.Join(cmd.Err, os.MkdirAll(dir, 0o755), os.WriteFile(file, []byte(config), 0o600),
		os.WriteFile(filepath.Join(dir, "myid"), fmt.Append(nil, slices.Index(all, m)+1), 0o600))
	return cmd
}

// probe checks that a member answers.
func probe(ctx context.Context, _ wire.Login, from, addr string) error {
	_, err := status(ctx, from, addr)
	return err
}

// servingMark is a part of the status of each member that accepts sessions.
const servingMark = "Mode: "

func status(ctx context.Context, from, addr string) (string, error) {
	c, err := wire.DialFrom(ctx, from, addr)
	if err != nil {
		return "", err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	if _, err := io.WriteString(c, "srvr"); err != nil {
		return "", err
	}
	answer, err := io.ReadAll(c)
	if err == nil && !strings.Contains(string(answer), "ZooKeeper") && !strings.Contains(string(answer), servingMark) {
		err = fmt.Errorf("unexpected answer %q", answer)
	}
	return string(answer), err
}
