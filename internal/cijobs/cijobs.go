// Package cijobs gives chaos init the jobs of examples/ci.
package cijobs

import (
	"io/fs"
	"maps"
)

// Files is set by the package examples/ci, because only a package in that folder can embed them.
var Files fs.FS

// Places maps a CI service to its files, and each file to its place in the user's repository.
var Places = map[string]map[string]string{
	"github": {"github-nightly.yml": ".github/workflows/locks-nightly.yml", "github-pull-request.yml": ".github/workflows/locks-pull-request.yml"},
	"gitlab": {"gitlab-ci.yml": "locks/gitlab-ci.yml", "gitlab-nightly.yml": "locks/gitlab-nightly.yml", "last_night.py": "locks/last_night.py"},
}

// Of returns the job files for a CI service. Each key is the path of a file in the user's repository.
func Of(service string) (files map[string][]byte, err error) {
	places := map[string]string{"setup.sh": "locks/setup.sh", "night.py": "locks/night.py", "comment.py": "locks/comment.py"}
	maps.Copy(places, Places[service])
	files = map[string][]byte{}
	for name, place := range places {
		if files[place], err = fs.ReadFile(Files, name); err != nil {
			return nil, err
		}
	}
	return files, nil
}
