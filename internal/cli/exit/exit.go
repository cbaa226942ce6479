// Package exit gives errors the exit codes of chaos.
package exit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/remote"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/peer"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lazy"
)

// Error is an error with an exit code. If err is nil, no message is printed.
type Error struct {
	Code int
	Err  error
}

func (e *Error) Error() string {
	if e.Err == nil {
		return ""
	}
	return e.Err.Error()
}

func (e *Error) Unwrap() error { return e.Err }

// With gives an error its exit code.
func With(code int, err error) error { return &Error{code, err} }

// Quietly ends the program with this code, and without a message.
func Quietly(code int) error { return &Error{Code: code} }

// Usage marks an error as caused by the user. Like Harness, it returns nil for nil.
func Usage(err error) error { return marked(results.ExitUsage, err) }

func marked(code int, err error) error {
	if err == nil {
		return nil
	}
	return With(code, err)
}

// Harness marks an error as caused by this program or the machine. An error in the user's settings
// or adapter remains an error of the user.
func Harness(err error) error {
	var setting *process.SettingError
	if errors.As(err, &setting) || errors.Is(err, remote.ErrToken) || errors.Is(err, peer.ErrOpen) || errors.Is(err, runner.ErrCommand) {
		return Usage(err)
	}
	return marked(results.ExitHarness, err)
}

// OfReading returns err as an error of the user if a file is damaged, otherwise as an error of the
// harness.
func OfReading(err error) error {
	var line *history.LineError
	var file *results.FileError
	if errors.As(err, &line) || errors.As(err, &file) {
		return Usage(err)
	}
	return Harness(err)
}

// ErrInterrupted is the cause of a context that a signal cancelled.
var ErrInterrupted = errors.New("interrupted")

type refuserKey struct{}

// Refusable returns the context of a call that Refuser can end.
func Refusable(ctx context.Context) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	return context.WithValue(ctx, refuserKey{}, cancel)
}

// Refuser returns a function that ends the call at once, with an error of the user.
func Refuser(ctx context.Context) func(error) {
	cancel, isRefusable := ctx.Value(refuserKey{}).(context.CancelCauseFunc)
	return func(err error) {
		if isRefusable {
			cancel(Usage(err))
		}
	}
}

// WithSignal adds the signal to an error of the harness that the signal may have caused. For
// example, the signal may have killed a server during a query. A refusal replaces any outcome.
func WithSignal(ctx context.Context, err error) error {
	if refusal, isRefused := errors.AsType[*Error](context.Cause(ctx)); isRefused {
		return refusal
	}
	var e *Error
	if errors.Is(err, ErrInterrupted) {
		return err
	}
	if cause := context.Cause(ctx); errors.Is(cause, ErrInterrupted) && errors.As(err, &e) && e.Code == results.ExitHarness {
		return fmt.Errorf("%w: %w", cause, err)
	}
	return err
}

// Finish prints the error and returns the exit code.
func Finish(err error) int {
	if err != nil && !readerGone(err) && err.Error() != "" {
		Print(err)
	}
	return Code(err)
}

func Code(err error) int {
	if err == nil {
		return results.ExitExpected
	}
	if readerGone(err) {
		return Pipe
	}
	code := results.ExitUsage // cobra reports only wrong usage
	var e *Error
	if errors.As(err, &e) {
		code = e.Code
	}
	if errors.Is(err, ErrInterrupted) {
		code = results.ExitInterrupted
	}
	return code
}

// passwordInURL also matches in a URL that the user has put in the wrong place, and that an error repeats.
var passwordInURL = lazy.Compile(`(?i)\b((?:redis|valkey)s?://(?:[^\s:@]*:)?)[^\s:@]\S*@`)

func Print(err error) {
	fmt.Fprintln(clean.NewScreen(os.Stderr), "chaos:", passwordInURL.ReplaceAllString(err.Error(), "${1}…@"))
}

// Pipe is the exit code that a shell reports after SIGPIPE: 128 plus the number of the signal.
const Pipe = 128 + int(syscall.SIGPIPE)

// readerGone reports whether the reader of our output has ended, as in chaos run | head. This is
// not a failure, and nobody would read a message.
func readerGone(err error) bool {
	var p *fs.PathError
	return errors.As(err, &p) && p.Path == os.Stdout.Name() && errors.Is(p, syscall.EPIPE)
}

// JoinShutdown adds the error of the shutdown to the result of a batch. If both
// failed, it prints the error of the shutdown.
func JoinShutdown(err, left error) error {
	if left != nil && err != nil {
		Print(left)
		return err
	}
	return cmp.Or(err, Harness(left))
}

// JoinSaving adds an error of saving to the outcome of a command. A failure or an interrupt keeps its exit code.
func JoinSaving(outcome, unsaved error) error {
	if Code(outcome) == results.ExitExpected {
		outcome = nil
	}
	return JoinShutdown(outcome, unsaved)
}
