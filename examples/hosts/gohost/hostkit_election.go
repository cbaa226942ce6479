// This file is the host protocol of lockchaos for a leader election in Go. It needs hostkit.go.

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"
)

// Election has the calls of your program. It needs one of Start, Run and Tick, unless the constructor starts the
// campaign. Each is a function that takes a context or nothing, and may return an error. Tick and Leads return a bool first.
type Election struct {
	Start   any           // starts the campaign in the background
	Run     any           // blocks for the whole campaign
	Tick    any           // tries or renews once, and reports whether the candidate leads
	Every   time.Duration // between two ticks; a third of the TTL by default
	Stop    any           // ends the campaign; without it, the context of Start or Run ends, or else the process
	Release any           // is called when Run or the ticks have ended
	Leads   any           // without it, call Elected and Lost of the Candidate
}

// Candidate has the settings and the callbacks of one campaign.
type Candidate struct {
	Init
	ID   string
	Name string // of the election; a fixed one works too
	tell func(event string)
}

// Elected says that the candidate leads now.
func (c Candidate) Elected() { c.tell("elected") }

// Lost says that it no longer leads.
func (c Candidate) Lost() { c.tell("lost") }

// Changed calls Elected or Lost.
func (c Candidate) Changed(leads bool) {
	if leads {
		c.Elected()
	} else {
		c.Lost()
	}
}

// Follow passes each value of a channel to Changed. It returns at once.
func (c Candidate) Follow(roles <-chan bool) {
	go func() {
		for leads := range roles {
			c.Changed(leads)
		}
		c.Lost()
	}()
}

// Work stands for the work of a leader: the candidate leads until the context ends.
func (c Candidate) Work(ctx context.Context) {
	c.Elected()
	<-ctx.Done()
	c.Lost()
}

// ElectionOption changes how an election is judged.
type ElectionOption string

// Exits says that your program exits when its campaign ends, and is then started again.
const Exits ElectionOption = "ends"

// ServeElection runs the host. It calls build for each campaign.
func ServeElection(build func(Candidate) (Election, error), options ...ElectionOption) {
	h := &kitVoter{build: build, output: json.NewEncoder(os.Stdout), can: map[ElectionOption]bool{"election": true}}
	os.Stdout = os.Stderr // the election may print
	for _, option := range options {
		h.can[option] = true
	}
	for in := json.NewDecoder(os.Stdin); ; {
		var r kitRequest
		if in.Decode(&r) != nil {
			return
		}
		switch campaign := h.campaign; r.Op {
		case "init":
			h.init = r.Init
			h.say(map[string]any{"id": r.ID, "ok": true, "can": h.can})
		case "campaign":
			h.begin(r)
		case "check":
			go func() { h.reply(r, campaign.check()) }()
		case "resign":
			go func() { h.reply(r, campaign.resign()) }()
		case "close":
			h.reply(r, nil)
			return
		default:
			h.reply(r, kitRefusal("bad-request"))
		}
	}
}

// kitRefusal is an error code of the protocol.
type kitRefusal string

func (r kitRefusal) Error() string { return string(r) }

type kitVoter struct {
	build    func(Candidate) (Election, error)
	can      map[ElectionOption]bool
	init     Init
	campaign *kitCampaign
	writing  sync.Mutex
	output   *json.Encoder
}

func (h *kitVoter) say(message map[string]any) {
	h.writing.Lock()
	defer h.writing.Unlock()
	_ = h.output.Encode(message) // if chaos has gone, the input ends too
}

func (h *kitVoter) reply(r kitRequest, err error) {
	reply := map[string]any{"id": r.ID, "ok": err == nil}
	if err != nil {
		code := kitRefusal("internal")
		definite := errors.As(err, &code)
		reply["error"] = map[string]any{"code": code, "definite": definite, "text": err.Error()}
	}
	h.say(reply)
}

func (h *kitVoter) begin(r kitRequest) {
	c := &kitCampaign{started: make(chan struct{}), stopping: make(chan struct{}), ended: make(chan struct{})}
	c.tell = func(event, text string) { h.say(map[string]any{"event": event, "grant": r.ID, "text": text}) }
	c.ctx, c.cancel = context.WithCancel(context.Background())
	e, err := h.build(Candidate{Init: h.init, ID: h.init.Host, Name: r.Lock, tell: func(event string) { c.tell(event, "") }})
	err = cmp.Or(err, e.validate())
	e.Every = cmp.Or(e.Every, h.init.TTL()/3)
	c.Election, h.campaign = e, c
	h.reply(r, err)
	if err == nil {
		go c.run()
	}
}

func (e Election) validate() error {
	for name, f := range map[string]any{"Start": e.Start, "Run": e.Run, "Stop": e.Stop, "Release": e.Release} {
		if kitAction(f) == nil {
			return fmt.Errorf("%s is a %T: expected a function that takes a context or nothing, and may return an error", name, f)
		}
	}
	for name, f := range map[string]any{"Tick": e.Tick, "Leads": e.Leads} {
		if f != nil && kitQuestion(f) == nil {
			return fmt.Errorf("%s is a %T: expected a function that takes a context or nothing, and returns a bool", name, f)
		}
	}
	if e.Run != nil && e.Tick != nil {
		return errors.New("set Run or Tick, not both")
	}
	return nil
}

// kitAction returns nil for a value of another type.
func kitAction(f any) func(context.Context) error {
	switch f := f.(type) {
	case nil:
		return func(context.Context) error { return nil }
	case context.CancelFunc:
		return kitAction((func())(f))
	case func():
		return kitAction(func(context.Context) { f() })
	case func() error:
		return func(context.Context) error { return f() }
	case func(context.Context):
		return func(ctx context.Context) error {
			f(ctx)
			return nil
		}
	case func(context.Context) error:
		return f
	}
	return nil
}

// kitQuestion returns nil for a value of another type.
func kitQuestion(f any) func(context.Context) (bool, error) {
	switch f := f.(type) {
	case func() bool:
		return func(context.Context) (bool, error) { return f(), nil }
	case func() (bool, error):
		return func(context.Context) (bool, error) { return f() }
	case func(context.Context) bool:
		return func(ctx context.Context) (bool, error) { return f(ctx), nil }
	case func(context.Context) (bool, error):
		return f
	}
	return nil
}

func kitTakesContext(f any) bool {
	switch f.(type) {
	case func(context.Context), func(context.Context) error:
		return true
	}
	return false
}

type kitCampaign struct {
	Election
	tell                     func(event, text string)
	ctx                      context.Context
	cancel                   context.CancelFunc
	started, stopping, ended chan struct{}

	ticking sync.Mutex // a program does no work during a tick
	wonTick bool
	tickErr error
}

func (c *kitCampaign) run() {
	defer close(c.ended)
	err := kitAction(c.Start)(c.ctx)
	close(c.started)
	if err == nil {
		err = kitAction(c.Run)(c.ctx)
	}
	switch {
	case err != nil:
		c.tell("ended", err.Error())
	case c.Run != nil:
		c.tell("ended", "")
	case c.Tick != nil:
		c.keepTicking()
	}
}

func (c *kitCampaign) keepTicking() {
	for {
		c.ticking.Lock()
		c.wonTick, c.tickErr = kitQuestion(c.Tick)(c.ctx)
		c.ticking.Unlock()
		select {
		case <-time.After(c.Every):
		case <-c.stopping:
			return
		}
	}
}

func (c *kitCampaign) lastTick(context.Context) (bool, error) {
	c.ticking.Lock()
	defer c.ticking.Unlock()
	select {
	case <-c.stopping:
		return false, nil
	default:
		return c.wonTick, c.tickErr
	}
}

func (c *kitCampaign) check() error {
	ask := c.lastTick
	if c.Leads != nil {
		ask = kitQuestion(c.Leads)
	} else if c.Tick == nil {
		return kitRefusal("unsupported")
	}
	leads, err := ask(context.Background())
	if err == nil && !leads {
		return kitRefusal("lost")
	}
	return err
}

func (c *kitCampaign) resign() error {
	select { // a program calls Stop only after Start has returned, unless Start blocks
	case <-c.started:
	case <-time.After(time.Second):
	}
	close(c.stopping)
	switch {
	case c.Tick != nil && (c.Stop != nil || c.Release != nil):
		<-c.ended
	case c.Stop != nil:
	case c.Tick == nil && (kitTakesContext(c.Run) || c.Run == nil && kitTakesContext(c.Start)):
		c.cancel()
		<-c.ended
	default:
		return kitRefusal("unsupported")
	}
	if err := kitAction(c.Stop)(context.Background()); err != nil || c.Release == nil {
		return err
	}
	<-c.ended
	return kitAction(c.Release)(context.Background())
}
