package stepping

import "lockchaos/internal/text/lazy"

// Logged is an error that a host has written to its log.
type Logged struct {
	Host  string
	After int64 // the last event before we read it
	Text  string
}

var tellsOfError = lazy.Compile(`(?i)error|exception|fail|cannot|can't|could not|couldn't|unable`)

// readLogs adds the errors in the logs of the hosts to Result.Logged. It skips a schedule without a trace, which no answer quotes.
func (p *play) readLogs() {
	stage, hasLogs := p.stage.(Logging)
	if !hasLogs || !p.route.Trace || p.free {
		return
	}
	after, _ := p.log.Last()
	for _, h := range p.hosts {
		if text := stage.NewInLog(h.client); tellsOfError.MatchString(text) {
			p.Logged = append(p.Logged, Logged{h.name, after, text})
		}
	}
}
