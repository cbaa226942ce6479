package appcall

import (
	"context"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"lockchaos/internal/commands/app"
	"lockchaos/internal/commands/app/verdict"
)

// OwnServers are the servers on which the receiver of a result repeats it. Without them, it gets private ones.
type OwnServers struct {
	Redis           []string
	Postgres, Reset string
	Owned           bool
}

// AddFlags adds the flags for all but Owned.
func (s *OwnServers) AddFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&s.Redis, "redis", nil, "for a result of app: your own Redis, as host:port or a URL; may be repeated (default: a private one)")
	flags.StringVar(&s.Postgres, "postgres", "", "for a result of app: your own PostgreSQL, as host:port or a URL (default: a private one)")
	flags.StringVar(&s.Reset, "reset", "", "for a result of app: a shell `command` that restores your own servers before each run (default: the saved one)")
}

// AreGiven reports whether the user has set one of the flags.
func (s *OwnServers) AreGiven() bool { return len(s.Redis) > 0 || s.Postgres != "" || s.Reset != "" }

// WithoutServers removes the sender's servers from a saved call, and also its --reset if the receiver has one. It
// returns the number of those Redis servers.
func (s *OwnServers) WithoutServers(call []string) (rest []string, redis int) {
	for i, arg := range call {
		switch flag, _, _ := strings.Cut(arg, "="); {
		case arg == "--":
			return append(rest, call[i:]...), redis
		case flag == "--redis":
			redis++
		case flag != "--postgres" && (flag != "--reset" || s.Reset == ""):
			rest = append(rest, arg)
		}
	}
	return rest, redis
}

// Repeat runs the experiment of a saved stop, and begins with that stop. It saves nothing. redis is the number of the
// sender's Redis servers.
func (o *Options) Repeat(ctx context.Context, saved app.Stop, own OwnServers, redis int, out io.Writer) (now *app.Comparison, err error) {
	o.servers.Redis, o.servers.Postgres, o.servers.Owned = own.Redis, own.Postgres, own.Owned
	if lacking := redis - len(o.servers.Listen); own.Redis == nil && redis > 1 && lacking > 0 { // a Redlock gets as many private servers
		o.servers.Listen = append(o.servers.Listen, slices.Repeat([]string{""}, lacking)...)
	}
	if own.Reset != "" {
		o.series.Reset = own.Reset
	}
	if err := o.askForServers(); err != nil {
		return nil, err
	}
	o.copies.Faults, o.copies.Begin = []verdict.Experiment{saved.Fault}, saved.At
	err = o.inLab(ctx, out, func(lab *app.Lab) error {
		if now, err = lab.Twice(ctx, o.copies, out); err != nil {
			return o.failed(err)
		}
		return nil
	})
	return now, err
}
