package repo_test

import (
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/testkit/repo"
)

func TestTheProgramDoesWithoutHeavyPackages(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", repo.Path("cmd/chaos")).Output()
	used := strings.Fields(string(out))
	if err != nil || !slices.Contains(used, "lockchaos/internal/engine/runner") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for name, why := range map[string]string{
		"github.com/alecthomas/chroma/v2/lexers": "it doubles the time in which a worker starts",
		"gonum.org/v1/gonum/mat":                 "gonum's linear algebra slows down each build",
	} {
		if slices.Contains(used, name) {
			t.Errorf("chaos imports %s: %s", name, why)
		}
	}
}

// Each package that reaches redis.Client through a field or a signature compiles 3,000 of its method wrappers.
func TestWidelyUsedTypesDoNotLeadToGoRedis(t *testing.T) {
	for typ, want := range map[reflect.Type]bool{
		reflect.TypeFor[locks.System]():   false,
		reflect.TypeFor[locks.Settings](): false,
		reflect.TypeFor[service.Group]():  false,
		reflect.TypeFor[locks.Config]():   true,
	} {
		if got := leadsToGoRedis(typ, map[reflect.Type]bool{}); got != want {
			t.Errorf("%s leads to go-redis: %t, expected %t", typ, got, want)
		}
	}
}

func leadsToGoRedis(typ reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[typ] {
		return false
	}
	seen[typ] = true
	var next []reflect.Type
	switch typ.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan, reflect.Map:
		next = append(next, typ.Elem())
	case reflect.Func:
		next = slices.AppendSeq(slices.Collect(typ.Ins()), typ.Outs())
	case reflect.Struct:
		for field := range typ.Fields() {
			next = append(next, field.Type)
		}
	}
	for method := range typ.Methods() {
		next = append(next, method.Type)
	}
	return strings.HasPrefix(typ.PkgPath(), "github.com/redis/go-redis") ||
		slices.ContainsFunc(next, func(n reflect.Type) bool { return leadsToGoRedis(n, seen) })
}
