package serve

import (
	"fmt"
	"html/template"
	"net/http"
	"strconv"
	"time"

	"lockchaos/internal/commands/odds"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
)

// oddsPage is the form with the question, and its answer below it.
type oddsPage struct {
	Title string
	odds.Input
	Locks   []string
	Problem string
	Answer  template.HTML
}

// odds estimates how often two hosts work under one lock at once. It also plots the estimates for
// different TTLs.
func (s *server) odds(w http.ResponseWriter, r *http.Request) {
	p := oddsPage{Title: "Odds", Locks: odds.Locks, Input: odds.Input{
		Lock: "single", TTL: time.Second, Work: "p50=40ms,p99=2s", Pauses: "6/h,p50=80ms,p99=4s", Rate: "20/s", Workers: 8, Keys: 1,
		Target: "1/year", Precision: "20%",
	}}
	q, err := p.read(r)
	if err != nil {
		p.Problem = err.Error()
		show(w, http.StatusBadRequest, "odds.tmpl", p)
		return
	}
	s.estimating.Lock() // only one estimate at a time, because each uses a whole processor
	defer s.estimating.Unlock()
	studies := q.Study(func(odds.Odds) {})
	p.Answer = template.HTML(document.Fragment(studies.Answer().Document(studies.Plot()).Blocks...))
	show(w, http.StatusOK, "odds.tmpl", p)
}

// read parses the values of the form. It rejects names of files, which the command line allows.
func (p *oddsPage) read(r *http.Request) (odds.Question, error) {
	given := r.URL.Query()
	for name, into := range map[string]*string{"lock": &p.Lock, "work": &p.Work, "pauses": &p.Pauses, "rate": &p.Rate, "target": &p.Target} {
		if given.Has(name) {
			*into = given.Get(name)
		}
	}
	var err error
	if given.Has("ttl") {
		if p.TTL, err = duration.Parse(given.Get("ttl")); err != nil {
			return odds.Question{}, fmt.Errorf("ttl %q: expected a time such as 30s", given.Get("ttl"))
		}
	}
	for name, into := range map[string]*int{"workers": &p.Workers, "keys": &p.Keys} {
		if given.Has(name) {
			if *into, err = strconv.Atoi(given.Get(name)); err != nil {
				return odds.Question{}, fmt.Errorf("%s %q: expected a number", name, given.Get(name))
			}
		}
	}
	if given.Get("price") != "" {
		if p.Price, err = strconv.ParseFloat(given.Get("price"), 64); err != nil {
			return odds.Question{}, fmt.Errorf("price %q: expected a number", given.Get("price"))
		}
	}
	p.Together = given.Has("together")
	if files := p.Files(); len(files) > 0 {
		return odds.Question{}, fmt.Errorf("%q: expected a time such as 40ms, or quantiles such as p50=40ms,p99=2s", files[0])
	}
	return p.Question()
}
