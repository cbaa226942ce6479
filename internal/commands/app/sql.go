package app

import (
	"context"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/protocol/pgwire"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/redact"
)

// sqlConn is one connection of the application to PostgreSQL. The observer's mu guards its transaction
// and its advisory locks.
type sqlConn struct {
	*observer
	from    *sender
	writers writers
	transaction
	savepoints []savepoint
	advisories []heldAdvisory
	// beforeBreak is set if the client must not get the reply. Only the goroutine of the replies uses it.
	beforeBreak func()
}

type transaction struct {
	open    []*Write // its changes so far
	refused *Write   // a stale write that changed nothing
	after   string   // text of the first change after the refused write
}

type savepoint struct {
	name string
	transaction
}

// Send records a write, and may delay it.
func (s *sqlConn) Send(ctx context.Context, st pgwire.Statement) func(pgwire.Outcome) {
	var w *Write
	s.seen.Add(1)
	redact.Sent(append([]string{st.Text}, st.Values...)...)
	tables, calls := s.writers.calledBy(st.Text)
	if calls && (st.Kind == pgwire.Read || st.Kind == pgwire.Lock) {
		st.Kind = pgwire.Write
	}
	var step verdict.Step
	isStep := true
	if st.Kind == pgwire.Write {
		w = &Write{Text: st.Text, Values: st.Values, from: s.from, tables: append(tablesOf(st.Text), tables...)}
		step = w.step()
		s.write(ctx, w)
	} else if step, isStep = s.stepOf(st); isStep {
		s.user.beforeStep(ctx, step)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	sent, replied := time.Now(), func() {}
	if st.Kind == pgwire.Write || st.Kind == pgwire.Lock || s.job {
		replied = s.request()
	}
	return func(o pgwire.Outcome) {
		s.mu.Lock()
		defer s.mu.Unlock()
		replied()
		s.noteAdvisory(st, o, sent)
		if isEffect := isStep && step.Is(verdict.Effect) || st.Kind == pgwire.Commit && len(s.open) > 0; isEffect && o.Error == "" && s.beforeBreak == nil {
			s.beforeBreak = s.user.executed(step, s.from)
		}
		switch {
		case w != nil:
			s.recordResult(w, o)
		case st.Kind == pgwire.Other && o.Error == "":
			s.followSavepoints(st.Text, sent)
		case st.Kind == pgwire.Commit || st.Kind == pgwire.Rollback:
			s.endTransaction(st.Kind == pgwire.Commit, o.Error, sent)
		}
	}
}

var (
	// call matches a SELECT that only calls a function, which may write.
	call = lazy.Compile(`(?i)^SELECT (?:\* FROM )?([\w."]+) ?\([^()]*\)(?: AS \S+)?$`)
	// builtIn matches the functions with which libraries prepare a connection.
	builtIn = lazy.Compile(`(?i)^(pg_.+|exists|version|current_(setting|schema|schemas|database)|set_config|now)$`)
	catalog = lazy.Compile(`(?i)\bFROM (pg_|information_schema\.)`)
	// tableList matches the tables after a keyword, each with its alias.
	tableList = lazy.Compile(`(?i)\b(?:(?:JOIN|INTO|UPDATE|TRUNCATE(?: TABLE)?|COPY)(?: ONLY)? ([\w."]+)|FROM(?: ONLY)? ((?:[\w."]+(?: (?:AS )?\w+)?, )*[\w."]+))`)
)

// stepOf returns the step for a statement whose text shows no write.
func (s *sqlConn) stepOf(st pgwire.Statement) (step verdict.Step, ok bool) {
	s.mu.Lock()
	uncommitted := len(s.open) > 0
	s.mu.Unlock()
	step = verdict.Step{Text: st.Text, Class: st.Text}
	if !s.job || st.Kind == pgwire.Commit {
		return step, s.job && uncommitted
	}
	if m := call.FindStringSubmatch(st.Text); m != nil && !builtIn.MatchString(m[1]) {
		step.Tables, step.Reads = []string{state.Name(m[1])}, !strings.EqualFold(m[1], "nextval")
		return step, true
	}
	step.Kind, step.Tables, step.Reads = verdict.Read, tablesOf(st.Text), true
	return step, (st.Kind == pgwire.Read || st.Kind == pgwire.Lock) && len(step.Tables) > 0 && !catalog.MatchString(st.Text)
}

// tablesOf returns the tables of a statement, in the form of state.Name.
func tablesOf(statement string) (names []string) {
	for _, m := range tableList.FindAllStringSubmatch(statement, -1) {
		for item := range strings.SplitSeq(m[1]+m[2], ", ") {
			if name, _, _ := strings.Cut(item, " "); !strings.EqualFold(name, "SET") { // ON CONFLICT DO UPDATE SET
				names = append(names, state.Name(name))
			}
		}
	}
	return names
}

// recordResult records the result of a write. mu is held.
func (s *sqlConn) recordResult(w *Write, o pgwire.Outcome) {
	w.Unknown = o.Error == pgwire.NoReply
	switch {
	case o.Error != "" || o.Rows == 0 && !uncounted.MatchString(w.Text):
		w.Accepted = time.Time{} // the server undid the write
		if w.Stale && o.Error == "" && o.InTransaction {
			s.refused = w
		}
	case o.InTransaction:
		s.open = append(s.open, w)
		if s.refused != nil && s.after == "" {
			s.after = w.Text
		}
	default:
		s.accept(w.Sent, w)
	}
}

// endTransaction accepts the open writes if they were committed. mu is held.
func (s *sqlConn) endTransaction(commit bool, failure string, sent time.Time) {
	for _, w := range s.open {
		w.Unknown = commit && failure == pgwire.NoReply
	}
	if commit && failure == "" {
		s.accept(sent, s.open...)
		if s.refused != nil {
			s.refused.Ignored = s.after
		}
	}
	s.transaction, s.savepoints = transaction{}, nil
}

// followSavepoints handles the statements that undo a part of a transaction, or prepare it. mu is held.
func (s *sqlConn) followSavepoints(text string, sent time.Time) {
	words := strings.Fields(strings.ToLower(strings.ReplaceAll(text, `"`, "")))
	name := words[len(words)-1]
	at := len(s.savepoints) - 1
	for at >= 0 && s.savepoints[at].name != name {
		at--
	}
	switch {
	case words[0] == "savepoint":
		s.savepoints = append(s.savepoints, savepoint{name, s.transaction})
	case words[0] == "release" && at >= 0:
		s.savepoints = s.savepoints[:at]
	case words[0] == "rollback" && at >= 0:
		s.transaction, s.savepoints = s.savepoints[at].transaction, s.savepoints[:at+1]
	case strings.HasPrefix(strings.ToLower(text), "prepare transaction"):
		s.endTransaction(true, "", sent)
	}
}

// uncounted matches the writes for which the server reports no number of rows.
var uncounted = lazy.Compile(`(?i)^(CALL|DO|TRUNCATE)\b`)

var (
	innerSQL = lazy.Compile(`"[^"]*"|\([^()"]*\)`)
	mainVerb = lazy.Compile(`(?i)\b(SELECT|CALL|DO|EXECUTE|INSERT|UPDATE|DELETE|MERGE|TRUNCATE|COPY)\b`)
)

// mayHideRefusal reports whether a write looks accepted even if it changed nothing. PostgreSQL counts
// changed rows only for the outermost statement, and not for a function or a WITH query inside it.
func (w *Write) mayHideRefusal() bool {
	if w.service != "" || w.key != "" || w.script != "" {
		return w.opaque
	}
	outer := w.Text
	for innerSQL.MatchString(outer) {
		outer = innerSQL.ReplaceAllString(outer, " ")
	}
	return slices.Contains([]string{"SELECT", "CALL", "DO", "EXECUTE"}, strings.ToUpper(mainVerb.FindString(outer)))
}

// Break implements pgwire.Breaker.
func (s *sqlConn) Break() func() { return s.beforeBreak }

// Lost records that the proxy no longer sees the writes of this connection.
func (s *sqlConn) Lost(reason error) { s.missed("PostgreSQL: " + reason.Error()) }

// Close ends the advisory locks. Writes that were not committed count as not accepted.
func (s *sqlConn) Close() {
	defer s.sessions.Add(-1)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endAdvisories(true)
}
