package table

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"lockchaos/cluster/local/redisserver"
	"lockchaos/internal/redistest"
	"lockchaos/internal/subprocess"
	"lockchaos/internal/testtier"
)

// serverIn starts a server that saves snapshots in a folder. stop shuts it down.
func serverIn(t *testing.T, dir, moreConfig string) (client *redis.Client, stop func()) {
	program, err := redisserver.Find()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, "-")
	cmd.Dir, cmd.SysProcAttr = dir, subprocess.Attributes()
	cmd.Stdin = strings.NewReader("port 0\nunixsocket socket\nsave 900 1\n" + moreConfig + "\n")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	socket := filepath.Join(dir, "socket")
	redistest.Until(t, "the server listens", func() bool { _, err := os.Stat(socket); return err == nil })
	client = redis.NewClient(&redis.Options{Network: "unix", Addr: socket, MaxRetries: -1})
	redistest.Until(t, "the server has loaded its data", func() bool { return client.Ping(t.Context()).Err() == nil })
	return client, func() {
		client.Shutdown(t.Context())
		client.Close()
		if err := cmd.Wait(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestThePrintedStepsToAppendOnlyKeepTheData(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	var quoted []string
	for _, found := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(procedures[0].words, -1) {
		quoted = append(quoted, found[1])
	}
	last := len(quoted) - 1
	command, query, shown, line := quoted[0], quoted[1], quoted[2:last], quoted[last]
	for followsSteps, want := range map[bool]int64{true: 2, false: 0} {
		dir, err := os.MkdirTemp("", "aof") // the path of a socket must be short
		if err != nil {
			t.Fatal(err)
		}
		defer os.RemoveAll(dir)
		client, stop := serverIn(t, dir, "")
		send := func(text string) string {
			var words []any
			for word := range strings.FieldsSeq(text) {
				words = append(words, word)
			}
			reply, err := client.Do(t.Context(), words...).Text()
			if err != nil {
				t.Fatal(text, err)
			}
			return reply
		}
		send("MSET token 4711 other 1")
		if followsSteps {
			send(command)
			redistest.Until(t, "the file is written", func() bool {
				info := send(query)
				return !slices.ContainsFunc(shown, func(field string) bool { return !strings.Contains(info, field) })
			})
		}
		stop()
		client, stop = serverIn(t, dir, line)
		if got := client.DBSize(t.Context()).Val(); got != want {
			t.Errorf("with the steps %t: %d keys, want %d", followsSteps, got, want)
		}
		stop()
	}
}
