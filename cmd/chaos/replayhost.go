package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/internal/program"
	"lockchaos/report/clean"
)

// prepare gets the host of a replay ready, and changes into the folder that has its files. It sees the command
// that will really run. ranIn is the folder in which the saved host ran.
func (r *replay) prepare(ctx context.Context, command []string, ranIn string) error {
	switch {
	case r.lock != "" || failure.IsOurs(command):
		return cmp.Or(checkHostCommand(command), install(ctx, command))
	case r.file != nil:
		if err := r.agree(ctx, command); err != nil {
			return err
		}
		r.ranStranger, ranIn = true, r.file.Host
	case checkHostCommand(command) == nil && failure.NamesFiles(command, "."):
		return nil
	case !failure.NamesFiles(command, ranIn):
		ranIn = "."
	}
	if err := os.Chdir(ranIn); err != nil {
		return err
	}
	if err := findHostCommand(command); err != nil {
		return fmt.Errorf("%w. Name the host with --lock, or ask for the failure as one file: %s report RUN -o FILE%s", err, program.Name(), failure.Extension)
	}
	return install(ctx, command)
}

// agree shows what a failure file wants to run, and returns an error unless the user agrees.
func (r *replay) agree(ctx context.Context, command []string) error {
	words := make([]string, len(command))
	for i, word := range command {
		words[i] = clean.Line(program.Quote(word), 2*len(word)+100) // it must not be cut
	}
	screen := clean.NewScreen(os.Stderr)
	fmt.Fprintf(screen, "The file brings its own host, which would run with your rights:\n  %s\n", strings.Join(words, " "))
	if len(r.file.HostFiles) > 0 {
		fmt.Fprintf(screen, "Its files:\n%s", fileList(r.file.HostFiles))
	}
	if r.yes {
		return nil
	}
	if !term.IsTerminal(int(os.Stdin.Fd())) {
		return errors.New("nothing ran. Read the files with unzip, and add --yes if you trust them. Or name your own host with --lock")
	}
	fmt.Fprintf(screen, "You can read them in %s. Run this command? [y/N] ", r.file.Host)
	answer := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(os.Stdin).ReadString('\n') // the end of the input means no
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case word := <-answer:
		if word == "y" || word == "yes" {
			return nil
		}
	}
	return errors.New("nothing ran")
}
