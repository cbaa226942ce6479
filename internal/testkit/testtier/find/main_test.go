package main

import (
	"slices"
	"testing"
	"testing/fstest"
)

func TestFind(t *testing.T) {
	file := func(code string) *fstest.MapFile { return &fstest.MapFile{Data: []byte("package p\n" + code)} }
	root := fstest.MapFS{
		"a/a_test.go": file(`
			func TestPlain(t *T) { _ = 1 } // testtier.CI
			func TestDirect(t *T) { testtier.In(t, testtier.CI, testtier.BugsShort) }
			func TestThroughHelpers(t *T) { t.Run("", outer) }
			func TestThroughVariable(t *T) { use(seeds) }
			func BenchmarkSpeed(b *B) {}`),
		"a/helpers_test.go": file(`
			var seeds = testtier.Size(testtier.Long, 1, 9)
			func outer(t *T) { lab{}.inner(t) }
			func (lab) inner(t *T) { testtier.In(t, testtier.CI) }`),
		".git":                 {}, // a file in a linked work tree
		"a/testdata/x_test.go": file(`func TestData(t *T) { testtier.In(t, testtier.CI) }`),
		"b/b_test.go":          file("var _ = testtier.Race\nfunc FuzzInput(f *F) { _ = 1 }"),
		"c/c_test.go":          file(`func TestOne(t *T) { testtier.In(t, testtier.CI, testtier.Race) }`),
	}
	for tier, want := range map[string][]string{
		"ci":         {"^(TestDirect|TestOne|TestThroughHelpers)$ ./a ./c"},
		"bugs-short": {"^(TestDirect)$ ./a"},
		"long":       {"^(TestThroughVariable)$ ./a"},
		"race":       {"^(TestOne)$ ./c", "^(Test|Fuzz|Example) ./b"},
		"bench":      {"^(BenchmarkSpeed)$ ./a"},
		"fuzz":       {"^(FuzzInput)$ ./b"},
		"bugs":       nil,
	} {
		if got, err := find(root, tier); !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: %q, %v, expected %q", tier, got, err, want)
		}
	}
}
