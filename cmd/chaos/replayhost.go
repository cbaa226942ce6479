package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/internal/program"
)

// prepare gets the host of a replay ready, and changes into the folder that has its files. It sees the command
// that will really run. ranIn is the folder in which the saved host ran.
func (r *replay) prepare(ctx context.Context, command []string, ranIn string) error {
	if namesCommand(r.lock, command) || failure.IsOurs(command) {
		return prepareTypedHost(ctx, command)
	}
	saved, err := filepath.Abs(r.source) // the working folder changes
	if err != nil {
		return err
	}
	from := origin{saved: saved, yes: r.yes}
	switch {
	case r.file != nil:
		if err := r.file.UnpackHost(ctx); err != nil {
			return err
		}
		ranIn, from.files = r.file.Host, fileList(r.file.HostFiles)
	case checkHostCommand(command) == nil && failure.NamesFiles(command, "."), !failure.NamesFiles(command, ranIn):
		ranIn = "."
	}
	if err := os.Chdir(ranIn); err != nil {
		return err
	}
	if err := findHostCommand(command); err != nil {
		return fmt.Errorf("%w. Name the host with --lock, or ask for the failure as one file: %s report RUN -o FILE%s", err, program.Name(), failure.Extension)
	}
	if err := from.admit(ctx, command); err != nil {
		return err
	}
	r.ranStranger = r.file != nil
	return install(ctx, command)
}
