package deployment

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/text/lazy"
)

// This file has the settings that end an outage for which the client is to blame, and not the servers.

// Advice is the text of a cure. A result stores it, and a format that shows Code must also show Price and Caveats.
type Advice struct {
	// Client and Against identify the advice.
	Client  string `json:"client"`
	Against string `json:"against,omitempty"`
	// Code creates a client for locks only, and Price says what that costs. Without a Code, Otherwise says what to do.
	Code      string `json:"code,omitempty"`
	Price     string `json:"price,omitempty"`
	Otherwise string `json:"otherwise,omitempty"`
	// Since is the oldest version on which Code is tested. Caveats has that and each other condition as a sentence.
	Since   string   `json:"since,omitempty"`
	Caveats []string `json:"caveats,omitempty"`
}

// Cure is one change of a client.
type Cure struct {
	Advice
	// Settings make a deployment do the same. Lock is the text of the deployment with them, or "" if we cannot run that.
	Settings []string
	Lock     string

	versionOf string // the package that Since refers to, if that is not the client
	breaks    string // a library that waits with a blocking command
	// harm is set if Code does harm before Since. A client of such a version gets this sentence, and neither Code nor Settings.
	harm string
	// longestCall is the limit that matrix_test.go checks for each call of a lock, or wholeOutage.
	longestCall time.Duration
}

// wholeOutage is the longest outage of matrix_test.go. A call that lasts as long has no limit that we know.
const wholeOutage = 40 * time.Second

// Manual is the page that has each cure.
const Manual = "docs/clients.md"

// The troubles that a cure ends. Demoted and Silent are failovers behind one address.
const (
	Demoted      = "demoted"
	Silent       = "silent"
	LostMaster   = "sentinel"     // the machine of the master, with its Sentinel, gives no answer
	StaleMaster  = "stale-master" // the master has died, and the client asks no Sentinel for the new one
	LostShard    = "cluster"      // a master of Redis Cluster has died, or gives no answer
	LostMinority = "minority"     // some of the independent servers give no answer
)

// AllCures returns the cures of all clients.
func AllCures() []Cure {
	all := slices.Clone(cures)
	for i, c := range all {
		if c.Since != "" {
			needs := "It needs " + cmp.Or(c.versionOf, c.Client) + " " + c.Since + " or later. " + c.harm
			all[i].Caveats = append([]string{strings.TrimSpace(needs)}, c.Caveats...)
			all[i].Price += " " + onLongestCall(c.longestCall)
		}
	}
	return all
}

func onLongestCall(longest time.Duration) string {
	if longest == wholeOutage {
		return fmt.Sprintf("In our tests, one call waited through a whole outage of %.0f s.", longest.Seconds())
	}
	return fmt.Sprintf("In our tests, the longest call took less than %.0f s.", longest.Seconds())
}

// Current returns today's advice for a client, as in CuresOf, and a trouble. A saved result shows that in place of its own, because we
// may have withdrawn the saved text.
func Current(client, against string) Advice {
	if all := CuresOf(client, against); all != nil {
		return all[len(all)-1].Advice
	}
	return Advice{Client: client, Against: against, Otherwise: "We no longer recommend the client setting that this result has saved"}
}

// WithVersion adds the version of a client to its name, if the name of a lock has it, as "Redisson 3.43.0, fair" does.
func WithVersion(client, lock string) string {
	_, rest, isNamed := strings.Cut(strings.ToLower(lock), strings.ToLower(client)+" ")
	if found := version.FindString(rest); isNamed && client != "" && found != "" {
		return client + " " + found
	}
	return client
}

var version = lazy.Compile(`^\d+(\.\d+)+`)

// forVersion returns the cure for the version in the name of a client. An unknown version gets the snippet, with Since.
func (c Cure) forVersion(client string) Cure {
	own := version.FindString(client[strings.LastIndex(client, " ")+1:])
	if c.harm == "" || own == "" || !libraries.IsOlder(own, c.Since) {
		return c
	}
	otherwise := fmt.Sprintf("%s Upgrade to %s or later, and then take the snippet from %s", c.harm, c.Since, Manual)
	return Cure{Advice: Advice{Client: c.Client, Against: c.Against, Otherwise: otherwise}}
}

// CuresOf returns the cures of a client, which may have the name that it tells a server, such as "ioredis 5.8.2".
func CuresOf(client, against string) (all []Cure) {
	name, _, _ := strings.Cut(client, "(") // a framework adds its name in brackets
	for _, cure := range AllCures() {
		if cure.Against == against && strings.HasPrefix(strings.ToLower(name)+" ", strings.ToLower(cure.Client)+" ") {
			all = append(all, cure.forVersion(client))
		}
	}
	return all
}

// Trouble names what can keep a client from servers that work. It is "" if the deployment has no other server to go to.
func (c *Deployment) Trouble() string {
	switch {
	case c.System.Service != cluster.KindRedis:
		return ""
	case c.System.Sentinels > 0:
		return LostMaster
	case c.System.OneAddress:
		return Silent
	case c.System.Quorum() > 1:
		return LostMinority
	}
	return ""
}

// Cures returns the candidates for the deployment, with the fewest settings first. It leaves out those that the deployment
// has already, and those that conflict with its settings or its library. A user's adapter has none: see CuresOf.
func (c *Deployment) Cures(against string) (all []Cure) {
	for _, cure := range CuresOf(WithVersion(c.Client, c.Lock.Title()), against) {
		switch isRecipe := against == LostMinority; {
		case isRecipe && c.Lock.Breaker, cure.breaks != "" && cure.breaks == c.Spec.Name:
		case cure.Settings == nil, isRecipe && c.External(): // only the built-in lock has the recipe
			all = append(all, cure)
		default:
			further := slices.DeleteFunc(lockspec.ParseSettings(cure.Settings...), func(s lockspec.Setting) bool { return slices.Contains(c.Spec.Settings, s) })
			cure.Lock = c.Spec.With(further...).String()
			if len(further) > 0 && c.isValidCure(cure.Lock) {
				all = append(all, cure)
			}
		}
	}
	return all
}

func (c *Deployment) client() string {
	if h, _ := libraries.OfCommand(c.Command); h != nil && c.System.Service == "" {
		return h.Client()
	}
	switch {
	case c.External(), c.System.Service != "":
		return ""
	case usesRedsync(c.System):
		return Redsync
	}
	return goRedis
}

func (c *Deployment) isValidCure(text string) bool {
	known := cmp.Or(c.validCures, new(sync.Map))
	if isValid, ok := known.Load(text); ok {
		return isValid.(bool)
	}
	_, err := parse(text, c.settings)
	known.Store(text, err == nil)
	return err == nil
}
