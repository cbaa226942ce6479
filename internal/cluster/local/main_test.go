package local

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"lockchaos/internal/cluster"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// TestMain runs the tests, or another part of this binary: see parts_test.go.
func TestMain(m *testing.M) {
	if part, ok := parts[os.Getenv(partVariable)]; ok {
		part()
		os.Exit(0)
	}
	logging.Disable() // go-redis reports each server that a test has stopped
	code := m.Run()
	if postgresOpened != nil {
		if err := postgresOpened.Close(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

// deadline returns a context with far more time than any of these tests needs.
func deadline(tb testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), stalltest.Patience)
	tb.Cleanup(cancel)
	return ctx
}

func open(tb testing.TB) *Machine {
	tb.Helper()
	m, err := openIn(tb.TempDir())
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := m.Close(); err != nil {
			tb.Error("close:", err)
		}
	})
	return m
}

func up(tb testing.TB, spec cluster.Spec) *Cluster {
	tb.Helper()
	testtier.Needs(tb, testtier.Redis)
	m := open(tb)
	m.Command = []string{os.Args[0]}
	c, err := m.Up(deadline(tb), spec)
	if err != nil {
		tb.Fatal(err)
	}
	return c
}
