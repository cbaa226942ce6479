package lists_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/text/lists"
)

func TestEachFunctionKeepsTheOrderAndItsArgument(t *testing.T) {
	words := []string{"bb", "", "a", "cc", "a"}
	before := slices.Clone(words)
	length := func(s string) int { return len(s) }
	isLong := func(s string) bool { return len(s) > 1 }
	for name, c := range map[string]struct{ got, want any }{
		"Where":    {lists.Where(words, isLong), []string{"bb", "cc"}},
		"Find":     {lists.Find(words, isLong), "bb"},
		"Map":      {lists.Map(words, length), []int{2, 0, 1, 2, 1}},
		"FlatMap":  {lists.FlatMap(words, strings.Fields), []string{"bb", "a", "cc", "a"}},
		"Sum":      {lists.Sum(words, length), 6},
		"Distinct": {lists.Distinct(words), []string{"bb", "", "a", "cc"}},
		"NonZero":  {lists.NonZero(words...), []string{"bb", "a", "cc", "a"}},
		"GroupBy": {lists.GroupBy(words, length), []lists.Group[int, string]{
			{Key: 2, Items: []string{"bb", "cc"}}, {Key: 0, Items: []string{""}}, {Key: 1, Items: []string{"a", "a"}},
		}},
		"the argument": {words, before},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%s: got %#v, expected %#v", name, c.got, c.want)
		}
	}
}

// Callers compare the results with nil.
func TestAnEmptyResultIsNil(t *testing.T) {
	none := func(string) bool { return false }
	for name, got := range map[string][]string{
		"Where":    lists.Where([]string{"a"}, none),
		"Map":      lists.Map([]string{}, strings.ToUpper),
		"FlatMap":  lists.FlatMap([]string{""}, strings.Fields),
		"Distinct": lists.Distinct([]string{}),
		"NonZero":  lists.NonZero(""),
	} {
		if got != nil {
			t.Errorf("%s: got %#v, expected nil", name, got)
		}
	}
	if got := lists.Find([]string{"a"}, none); got != "" {
		t.Errorf("Find: got %q, expected the zero value", got)
	}
}
