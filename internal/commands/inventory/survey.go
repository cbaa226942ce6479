package inventory

import (
	"cmp"
	"fmt"
	"path"
	"strings"
	"sync"

	"lockchaos/internal/text/lazy"
)

// survey is what the whole code base says about the wrappers of one level.
type survey struct {
	byName map[string][]copies
	homes  map[[2]string]bool // the name and the file of each wrapper
	types  map[string]bool

	mu      sync.Mutex
	holders map[holder]bool
	rivals  map[string]bool // names of wrappers that other functions have, too
}

// holder is a field or a global variable with the type of a wrapper. Other files can use it.
type holder struct {
	dir        string // for an unexported name of Go
	name, kind string
}

func newHolder(file, name, kind string) holder {
	if path.Ext(file) == ".go" && name >= "a" {
		return holder{path.Dir(file), name, kind}
	}
	return holder{"", name, kind}
}

// copies has wrappers that look the same to a caller, as in the services of one repository, under each folder above them.
type copies map[string][]*wrapper

// closest returns the copies that share the deepest folder with a file.
func closest(all []copies, file string) (near []*wrapper) {
	for _, c := range all {
		dir := path.Dir(file)
		for c[dir] == nil {
			dir = path.Dir(dir)
		}
		near = append(near, c[dir]...)
	}
	return near
}

func newSurvey(level []*wrapper) *survey {
	byLook := map[string]copies{}
	s := &survey{byName: map[string][]copies{}, homes: map[[2]string]bool{}, types: map[string]bool{}, holders: map[holder]bool{}, rivals: map[string]bool{}}
	for _, w := range level {
		name, file := strings.TrimRight(w.name, "?!"), cmp.Or(w.inner, &Lock{}).File
		look := fmt.Sprintln(w.name, w.form, w.class, w.types, w.object, w.arity, path.Base(path.Dir(file)), path.Base(file))
		if byLook[look] == nil {
			byLook[look] = copies{}
			s.byName[name] = append(s.byName[name], byLook[look])
		}
		for dir := file; dir != "."; {
			dir = path.Dir(dir)
			byLook[look][dir] = append(byLook[look][dir], w)
		}
		s.homes[[2]string{name, file}] = true
		for _, t := range w.types {
			s.types[t] = w.class != "" || w.inner == nil || s.types[t]
		}
	}
	return s
}

// Patterns for the code around the type in the declaration of a holder, and around the name in the
// definition of a function.
var (
	nameThenType = lazy.Compile(`^(?:(?:\t|var )(\w+) +\*?|(?:export )?(?:const )?(\w+)(?:: | = (?:new )?)|.*\b(?:protected|public) (?:\w+ )*(\w+): )(?:\w+(?:\.|::))*$`)
	sharedField  = lazy.Compile(`\b(?:protected|public)\s[\w\s]*$`)
	fieldName    = lazy.Compile(`^ \$?(\w+)\s*[;=,{]`)
	defining     = lazy.Compile(`\b(?:def|func|fun|function)\s+(?:\([^)]*\)\s*|self\.)?$|^\s*(?:private|public|protected|async)\s[^=(]*$`)
)

// read notes the holders and rivals in a file, and reports whether the file may use a wrapper.
func (s *survey) read(file, content string) (mentions bool) {
	for at, word := range wordsIn(content) {
		if s.byName[word] == nil && !s.types[word] {
			continue
		}
		before, after := lineBefore(content, at), lineAfter(content, at+len(word))
		name, rival := "", false
		if s.types[word] && (!commonName.MatchString(plainName(word)) || path.Ext(file) == ".go" && !strings.HasSuffix(before, "sync.")) {
			if m := nameThenType.FindStringSubmatch(before); m != nil {
				name = m[1] + m[2] + m[3]
			} else if m := fieldName.FindStringSubmatch(after); m != nil && sharedField.MatchString(before) {
				name = m[1]
			}
		}
		if s.byName[word] != nil {
			mentions, rival = true, defining.MatchString(before) && !strings.HasSuffix(after, ";") && !s.homes[[2]string{word, file}]
		}
		s.mu.Lock()
		if name != "" {
			s.holders[newHolder(file, strings.Clone(name), strings.Clone(word))] = true
		}
		if rival {
			s.rivals[strings.Clone(word)] = true
		}
		s.mu.Unlock()
	}
	return mentions || len(s.defaultImports(file, content)) > 0
}

var (
	defaultImport = lazy.Compile(`(?m)^(?:import (\w+)\b.* from |const (\w+) = require\()['"](?:.*/)?([\w.-]+?)(?:\.[cm]?[jt]s)?['"]`)
	renamed       = lazy.Compile(`^ as (\w+)|^: (\w+).*\} = require\(`)
)

// defaultImports returns the wrappers that a file of JavaScript imports under a name of its own choice.
func (s *survey) defaultImports(file, content string) map[string][]*wrapper {
	found := map[string][]*wrapper{}
	if languages[path.Ext(file)] != "javascript" {
		return found
	}
	for _, all := range s.byName {
		for _, w := range closest(all, file) {
			if !w.isDefault || !strings.Contains(content, w.types[0]) {
				continue
			}
			for _, m := range defaultImport.FindAllStringSubmatch(content, -1) {
				if m[3] == w.types[0] {
					found[m[1]+m[2]] = append(found[m[1]+m[2]], w)
				}
			}
		}
	}
	return found
}
