package cli

import (
	"bytes"
	"maps"

	"lockchaos/examples/ci"
	"lockchaos/internal/text/input"
)

// This file gives chaos init the jobs of examples/ci.

// ciPlaces maps a CI service to its files, and each file to its place in the user's repository.
var ciPlaces = map[string]map[string]string{
	"github": {"github-nightly.yml": ".github/workflows/locks-nightly.yml", "github-pull-request.yml": ".github/workflows/locks-pull-request.yml"},
	"gitlab": {"gitlab-ci.yml": "locks/gitlab-ci.yml", "gitlab-nightly.yml": "locks/gitlab-nightly.yml", "last_night.py": "locks/last_night.py"},
}

// ciJobs returns the job files for a CI service, and for the repository in the working folder. Each key is a path there.
func ciJobs(service string) (files map[string][]byte, err error) {
	places := map[string]string{"setup.sh": "locks/setup.sh", "night.py": "locks/night.py", "comment.py": "locks/comment.py"}
	maps.Copy(places, ciPlaces[service])
	files = map[string][]byte{}
	for name, place := range places {
		if files[place], err = ci.Files.ReadFile(name); err != nil {
			return nil, err
		}
		if input.Exists("go.mod") && !input.Exists("package.json") { // setup.sh needs npm for the latter
			files[place] = bytes.Replace(files[place], []byte(nodeImage), []byte(goImage), 1)
		}
	}
	return files, nil
}

// The images of the jobs on GitLab.
const (
	nodeImage = "node:26-bookworm # it has Node, Python, git and curl"
	goImage   = "golang:1 # it has Go, git and curl, and setup.sh adds Python"
)
