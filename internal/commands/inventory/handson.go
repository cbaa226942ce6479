package inventory

import (
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

var (
	// functionType matches a parameter whose type is a function in any language.
	functionType = lazy.Compile(`\bfunc\(|=>|\)\s*->|^&\w+$|\b(?:[cC]allable|Closure|Function|Func|Action)\b|\w*(?:Supplier|Runnable|Callable|Consumer|Callback|Func|Fn)\b`)
	// functionName matches the name of such a parameter, in a language without types.
	functionName = lazy.Compile(`(?i)^\$?(?:\w*(?:callback|callable|loader|supplier|closure)|(?:\w+_)?(?:fn|func|cb))$`)
	// typeParameter matches the head of a Java method whose result has a type of the caller's choice.
	typeParameter = lazy.Compile(`<(\w+)[^>]*>\s+(\w+)\s+\w+\(`)
)

// workParameters returns the parameters through which a caller passes code.
func (d declaration) workParameters() (names []string) {
	result := typeParameter.FindStringSubmatch(d.head)
	for _, name := range slices.Concat(d.params, d.captured) {
		declared := d.declared[name]
		makesResult := result != nil && result[1] == result[2] && matches(`\b[A-Z]\w*<[^>]*\b`+result[1]+`>`, declared) && !dataType.MatchString(declared)
		if makesResult || functionType.MatchString(declared) || functionName.MatchString(name) {
			names = append(names, name)
		}
	}
	return names
}

// dataType matches generic types of Java that hold or describe values.
var dataType = lazy.Compile(`\b(?:Class|TypeReference|List|Set|Map|Collection|Iterable|Optional)<`)

// handsOnWork reports whether the code after a lock passes the code of the caller to another function.
func (d declaration) handsOnWork(rest string) bool {
	return slices.ContainsFunc(d.workParameters(), func(name string) bool {
		return matches(`[(,]\s*(?:\w+\s*[=:]\s*)?&?`+regexp.QuoteMeta(name)+`\s*[,)]`, rest)
	})
}

// parameterTexts returns the declaration of each parameter, with its type.
func parameterTexts(list string, names []string) map[string]string {
	texts, start := map[string]string{}, ""
	for _, text := range split(list) {
		start += text
		if strings.Count(start, "<") > strings.Count(start, ">") { // a comma between type arguments
			start += ", "
			continue
		}
		for _, word := range wordsOnly.FindAllString(start, -1) {
			if texts[word] == "" && slices.Contains(names, word) {
				texts[word] = start
			}
		}
		start = ""
	}
	return texts
}
