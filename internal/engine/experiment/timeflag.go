package experiment

import (
	"time"

	"github.com/spf13/pflag"

	"lockchaos/internal/text/duration"
)

// timeValue is a flag for a length of time. Unlike that of pflag, it reads all forms that --assume reads, such as 1d or "5 min".
type timeValue time.Duration

func (v *timeValue) Set(text string) error {
	d, err := duration.Parse(text)
	*v = timeValue(d)
	return err
}

func (v *timeValue) String() string { return time.Duration(*v).String() }

func (*timeValue) Type() string { return "duration" }

// TimeVar adds a flag for a length of time.
func TimeVar(flags *pflag.FlagSet, into *time.Duration, name string, usual time.Duration, usage string) {
	*into = usual
	flags.Var((*timeValue)(into), name, usage)
	if usual == 0 {
		flags.Lookup(name).DefValue = "0" // the help then shows no default
	}
}

// timeText is a timeValue for a setting that other commands read as a text.
type timeText string

func (v *timeText) Set(text string) error {
	d, err := duration.Parse(text)
	*v = timeText(d.String())
	return err
}

func (v *timeText) String() string { return string(*v) }

func (*timeText) Type() string { return "duration" }
