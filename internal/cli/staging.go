package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/pflag"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/ownredis"
	"lockchaos/internal/cluster/remote"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
)

// stagingFlags holds the flags of hammer --redis.
type stagingFlags struct {
	url    secretURL
	rate   int
	target remote.Target   // without the URL until readStaging
	server *remote.Staging // set while it is open
}

// secretURL is a flag that never shows the text that it was given, because that may have a password.
type secretURL struct {
	typed, shown string
	isRepeated   bool // with another text
}

func (u *secretURL) String() string { return u.shown }
func (*secretURL) Type() string     { return "url" }

func (u *secretURL) Set(text string) error {
	if u.typed != "" && u.typed != text {
		u.isRepeated = true
	}
	u.typed = text
	if strings.TrimSpace(text) != "" {
		u.shown = "URL" // until it is parsed
	}
	return nil
}

const redisFlag = "redis"

func (s *stagingFlags) add(flags *pflag.FlagSet) {
	flags.Var(&s.url, redisFlag, "your server, such as rediss://HOST:6380; pass the password in "+remote.PasswordVariable+" or --password-file")
	at := &s.target
	flags.StringVar(&at.PasswordFile, "password-file", "", "a password `file`, read for each connection")
	flags.BoolVar(&at.TLS, "tls", false, "connect with TLS, as with rediss://")
	flags.StringVar(&at.CA, "cacert", "", "a `file` of CAs to trust, instead of the system's")
	flags.StringVar(&at.Cert, "cert", "", "a `file` with the TLS client certificate")
	flags.StringVar(&at.Key, "key", "", "a `file` with the private key for --cert")
	flags.StringVar(&at.ServerName, "sni", "", "the `name` in the certificate, if not the URL's host")
	flags.BoolVar(&at.Insecure, "insecure", false, "do not verify the server's certificate")
	flags.StringVar(&at.CA, "redis-ca", "", "the same as --cacert")
	flags.StringVar(&at.Cert, "redis-cert", "", "the same as --cert")
	flags.StringVar(&at.Key, "redis-key", "", "the same as --key")
	flags.IntVar(&s.rate, "rate", 100, "the most acquire attempts per second")
}

// readStaging checks the flags of --redis, and changes the defaults that do not suit the user's own servers.
func (f *hammerFlags) readStaging() (err error) {
	given, s := f.flags.Changed, &f.ownRedis
	if !given(redisFlag) {
		for _, name := range []string{"password-file", "tls", "cacert", "cert", "key", "sni", "insecure", "redis-ca", "redis-cert", "redis-key", "rate"} {
			if given(name) {
				return fmt.Errorf("--%s needs --%s", name, redisFlag)
			}
		}
		return nil
	}
	for _, name := range []string{"on", "cluster", "node", "token-file", "persistence", "down-after", "jobs"} {
		if given(name) {
			return fmt.Errorf("--%s has no meaning with --%s: remove it", name, redisFlag)
		}
	}
	if s.url.isRepeated {
		return fmt.Errorf("--%s was given several times, but hammer tests one address.%s", redisFlag, ownredis.Instead("redlock"))
	}
	insecure := s.target.Insecure
	s.target, err = remote.ParseTarget(s.url.typed, s.target.Plain)
	s.target.Insecure = s.target.Insecure || insecure
	if err != nil {
		return input.BadFlag(redisFlag, err)
	}
	s.url.shown = s.target.String()
	f.Faults.Value, f.Locks.Value = f.Faults.Or([]string{"none"}), f.Locks.Or(nil)
	if !f.Locks.Given && !f.Lock.Given {
		f.Locks.Value = []string{"single"}
	}
	f.World.Value, f.staging = scenario.Remote, s
	return nil
}

// consent says what a call would do, unless the user has allowed it.
func (s *stagingFlags) consent(allowed bool) error {
	if allowed {
		return nil
	}
	return fmt.Errorf(`chaos did not start %s, and others may use it. This test would
  - write keys that begin with lockchaos:{…}:, and delete them at its end. Some libraries add a prefix of their own;
  - load scripts, which stay in the script cache;
  - attempt to acquire a lock up to %d times a second, over each worker's own connections;
  - open a connection each second for each lock and guard, to ask whether the server takes writes;
  - search all keys with SCAN, 1000 at a time, at its end.
It would cause no failover. %s
To allow this, add --%s`, s.target, s.rate, guardPromise, call.OwnFlag)
}

// prepare is like prepareRemote.
func (s *stagingFlags) prepare(ctx context.Context, machine *local.Machine, batch *runner.Batch, _ []string) (notes string, end func() error, err error) {
	if _, err := machine.Version(ctx); err != nil { // the counter needs a server of ours
		return "", nil, exit.Harness(err)
	}
	s.server, err = remote.OpenStaging(ctx, machine, s.target)
	if err == nil {
		s.server.Limit(s.rate, exit.Refuser(ctx))
	}
	if _, isUnfit := errors.AsType[*remote.UnfitError](err); isUnfit {
		return "", nil, exit.Usage(err)
	}
	if err != nil {
		return "", nil, exit.Harness(err)
	}
	batch.World, batch.Machine = runner.WorldOf(s.server.Up), results.ThisMachine(s.server.Describe())
	for _, w := range s.server.Warnings() {
		notes += notePrefix + w + "\n"
	}
	return notes, s.server.Close, nil
}
