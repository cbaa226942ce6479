package libraries

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"lockchaos/internal/testkit/repo"
)

func TestMendOfAnAnnouncedClient(t *testing.T) {
	for _, c := range []struct{ announced, how, client, says string }{
		{"redis-py 8.2.1", "demoted", "redis-py", "ConnectionPool"},
		{"redis-py(django-redis_v6) 5.2.0", "silent", "redis-py", "second holder"},
		{"ioredis", "silent", "ioredis", "5.4.0"},
		{"lettuce 6.4.0.RELEASE", "silent", "Lettuce", "second holder"},
		{"go-redis(,go1.26) 9.23.0", "demoted", "", ""},
		{"redis-python 1", "demoted", "", ""},
	} {
		client, m, known := MendOf(c.announced, c.how)
		if client != c.client || known != (c.client != "") || !strings.Contains(strings.Join(m.Caveats(), " "), c.says) {
			t.Errorf("%+v: %q, %+v", c, client, m)
		}
	}
}

func TestTheManualHasEachMend(t *testing.T) {
	page, err := os.ReadFile(repo.Path("docs/managed.md"))
	if err != nil {
		t.Fatal(err)
	}
	for client, settings := range mends {
		for how, m := range settings {
			row := strings.TrimSpace(fmt.Sprintf("| %s | `%s` | `%s` | %s", client, how, m.Code, m.Since))
			if m.Code != "" && !strings.Contains(string(page), row+" |") {
				t.Errorf("docs/managed.md lacks the row %s |", row)
			}
		}
	}
}
