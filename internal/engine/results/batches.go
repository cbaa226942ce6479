package results

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// batchName matches the names of the directories that NewBatch creates.
var batchName = regexp.MustCompile(`^\d{8}-\d{6}-\d+$`)

// Batches returns the directories in root that chaos run has created, the oldest first. Each call
// creates one.
func Batches(root string) ([]string, error) {
	entries, err := os.ReadDir(root)
	if err != nil {
		return nil, err
	}
	var found []fs.FileInfo
	for _, e := range entries {
		if !e.IsDir() || !batchName.MatchString(e.Name()) {
			continue
		}
		if info, err := e.Info(); err == nil { // an error means that the directory was just removed
			found = append(found, info)
		}
	}
	const second = len("20060102-150405") // length of the time in the name; a random number follows it
	slices.SortFunc(found, func(a, b fs.FileInfo) int {
		return cmp.Or(strings.Compare(a.Name()[:second], b.Name()[:second]), a.ModTime().Compare(b.ModTime()))
	})
	dirs := make([]string, len(found))
	for i, info := range found {
		dirs[i] = filepath.Join(root, info.Name())
	}
	return dirs, nil
}

// Latest returns the newest directory in root with a result. The result may be incomplete.
func Latest(root string) (string, error) {
	dirs, err := Batches(root)
	if err != nil {
		return "", err
	}
	for _, dir := range slices.Backward(dirs) {
		for _, file := range []string{ResultFile, SummaryFile, SweepFile, "report.json"} {
			if _, err := os.Stat(filepath.Join(dir, file)); err == nil {
				return dir, nil
			}
		}
	}
	if len(dirs) == 0 {
		return "", fmt.Errorf("%s has no results", root)
	}
	return "", fmt.Errorf("%s has no result yet: chaos run is still going, or was killed", dirs[len(dirs)-1])
}
