package call

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"strings"
	"time"

	"lockchaos/internal/lazy"
	"lockchaos/internal/subprocess"
)

var commitID = lazy.Compile(`^[0-9a-f]{40,64}$`)

// commit returns the commit of the repository around the working directory, or else that of the CI job, or "".
func commit() string {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	git := exec.CommandContext(ctx, "git", "rev-parse", "--verify", "--quiet", "HEAD")
	git.SysProcAttr = subprocess.Attributes()
	out, _ := git.Output() // there may be no git, or no repository
	return commitID.FindString(cmp.Or(strings.TrimSpace(string(out)), os.Getenv("GITHUB_SHA"), os.Getenv("CI_COMMIT_SHA")))
}
