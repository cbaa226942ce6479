package stepping

import (
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/history/lockkey"
)

// namesLock reports whether a word of a command stands for the lock.
func (p *play) namesLock(word string) bool {
	return strings.Contains(word, p.log.name) || slices.Contains(p.subject.FixedKeys, word)
}

// elsewhere turns a word that names the lock into one that no host uses.
func (p *play) elsewhere(word string) string {
	void := strings.TrimSuffix(p.log.name, LockName) + "void"
	if slices.Contains(p.subject.FixedKeys, word) {
		return word + ":" + void + "-" + strconv.FormatInt(p.requests, 10)
	}
	return strings.ReplaceAll(word, p.log.name, void)
}

// otherKeys returns the value of Baseline.OtherKeys.
func (p *play) otherKeys() (keys []string) {
	for _, written := range lockkey.Written(p.History.Events) {
		key := written
		if !p.subject.SameName {
			key = strings.ReplaceAll(key, p.log.name, "{lock}")
		}
		isStable := p.subject.SameName || key != written
		if isStable && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}
