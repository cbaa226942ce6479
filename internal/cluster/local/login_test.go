package local

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/protocol/pglogin"
)

// Other users of the machine can reach every server of a run, but cannot run commands there without
// the password. They cannot read the password anywhere.
func TestStrangersAreRefused(t *testing.T) {
	t.Parallel()
	spec := groupSpec("w1")
	spec.Nodes[len(spec.Nodes)-1].Kind = cluster.KindPostgres
	m := openPublic(t)
	m.Command = partCommand("host")
	c, err := m.Up(deadline(t), spec)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.StartHost(deadline(t), "w1", host.Init{}, nil); err != nil {
		t.Fatal(err)
	}
	for _, password := range []string{"", "0123456789abcdef", c.Password()} {
		admitted := password == c.Password()
		for _, n := range spec.Nodes {
			direct, err := c.NodeAddr(n.Name)
			if err != nil {
				t.Fatal(err)
			}
			for _, addr := range []string{direct, c.links[pair{"w1", n.Name}].Addr()} {
				if err := tryLogin(t, n, addr, password); (err == nil) != admitted {
					t.Errorf("%s at %s with the password %q: %v", n.Name, addr, password, err)
				}
			}
		}
	}
	for _, what := range readableByAll(t, m.Dir(), c.Password()) {
		t.Errorf("another user can read the password in %s", what)
	}
}

// tryLogin logs in to a node with this password and runs a command.
func tryLogin(t *testing.T, n cluster.NodeSpec, addr, password string) error {
	if n.Kind == cluster.KindPostgres {
		conn, err := pgx.Connect(deadline(t), pglogin.URL(addr, password))
		if err == nil {
			_ = conn.Close(deadline(t))
		}
		return err
	}
	client := redis.NewClient(&redis.Options{Addr: addr, Password: password, MaxRetries: -1})
	defer client.Close()
	return client.Info(deadline(t)).Err()
}

// readableByAll searches for a text in everything that every user can read: the arguments of all
// processes, and files below a directory. It returns the places that contain the text.
func readableByAll(t *testing.T, dir, text string) (found []string) {
	t.Helper()
	commands, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is well formed
	for _, path := range commands {
		if b, _ := os.ReadFile(path); bytes.Contains(b, []byte(text)) { // after an error, the process has ended
			found = append(found, path+": "+strings.ReplaceAll(string(b), "\x00", " "))
		}
	}
	files := 0
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		if d.IsDir() && info.Mode()&0o011 == 0 {
			return fs.SkipDir // no other user can enter this directory
		}
		if info.Mode().IsRegular() && info.Mode()&0o044 != 0 {
			files++
			if b, err := os.ReadFile(path); err != nil || bytes.Contains(b, []byte(text)) {
				found = append(found, path)
			}
		}
		return nil
	})
	closed := os.Geteuid() != 0 // only root opens the directory, because its PostgreSQL runs as another user
	if err != nil || files == 0 && !closed {
		t.Fatalf("%d files were searched, expected at least the logs: %v", files, err)
	}
	return found
}
