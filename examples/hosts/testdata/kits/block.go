package main

import (
	"context"
	"errors"
	"fmt"
)

var errBusy = errors.New("busy")

// run does what the name of the lock says.
func run(ctx context.Context, name string, work Work) error {
	fmt.Println("a lock may print")
	switch name {
	case "skips":
		return nil
	case "raises-busy":
		return errBusy
	case "fails":
		return errors.New("no route")
	case "signals", "interrupts":
		ended, cancel := context.WithCancel(ctx)
		cancel()
		return work(ended)
	case "raises-lost":
		return errors.Join(work(ctx), errBusy)
	}
	return work(ctx)
}

func main() { ServeBlock(nil, func(Init) (Block, error) { return run, nil }, errBusy) }
