package inventory

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWithVersion(t *testing.T) {
	const spring = "dependencies { implementation 'org.springframework.integration:spring-integration-jdbc:6.4.1' }"
	for _, c := range []struct{ file, text, lock, want string }{
		{"requirements.txt", "redis==5.2.1\n", "redis-py", "redis-py@5.2.1<nil>"},
		{"requirements.txt", "redis==5.2.1\n", "redis-py:kind=with", "redis-py@5.2.1:kind=with<nil>"},
		{"build.gradle", spring, "spring-integration:kind=jdbc", "spring-integration@6.4.1:kind=jdbc<nil>"},
		{"build.gradle", spring, "spring-integration", "no manifest"},
		{"requirements.txt", "redis>=5\n", "redis-py", "is not exact"},
		{"requirements.txt", "redis==5.2.1\n", "redis-py@8.2.1", "write its name alone"},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, c.file), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		lock, err := WithVersion(c.lock, dir)
		if got := lock + fmt.Sprint(err); !strings.Contains(got, c.want) {
			t.Errorf("%s with %q: got %q, want %q", c.lock, c.text, got, c.want)
		}
	}
}
