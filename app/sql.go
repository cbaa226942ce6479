package app

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"lockchaos/app/postgres"
)

// sqlConn is one connection of the application to PostgreSQL.
type sqlConn struct {
	*Trial
	from    *sender
	writers writers
	// The fields below are guarded by Trial.mu.
	open    []*Write // changes of the open transaction
	refused *Write   // a stale write of the open transaction that changed nothing
	after   string   // text of the first change after the refused write in the same transaction
}

// Send records a write, and may delay it.
func (s *sqlConn) Send(ctx context.Context, st postgres.Statement) func(postgres.Outcome) {
	var w *Write
	s.seen.Add(1)
	tables, calls := s.writers.calledBy(st.Text)
	if calls && (st.Kind == postgres.Read || st.Kind == postgres.Lock) {
		st.Kind = postgres.Write
	}
	if st.Kind == postgres.Write {
		w = &Write{Text: st.Text, Values: st.Values, from: s.from, indirect: tables}
		s.write(ctx, w)
	} else if s.gate != nil {
		s.gate.reachStatement(ctx, st, s.hasChanges())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	sent := time.Now()
	if st.Kind == postgres.Write || st.Kind == postgres.Lock || s.gate != nil {
		s.unanswered[s.from] = sent
	}
	return func(o postgres.Outcome) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.replied(s.from)
		if o.Error == "" {
			s.noteAdvisory(st, sent)
		}
		if w != nil {
			s.recordResult(w, o)
		}
		switch st.Kind {
		case postgres.Write:
			switch {
			case w != nil && w.Stale && o.Error == "" && o.Rows == 0 && o.InTransaction:
				s.refused = w
			case s.refused != nil && o.Rows > 0 && s.after == "":
				s.after = st.Text
			}
		case postgres.Commit, postgres.Rollback:
			if st.Kind == postgres.Commit && o.Error == "" {
				s.accept(sent, s.open...)
				if s.refused != nil {
					s.refused.Ignored = s.after
				}
			}
			s.open, s.refused, s.after = nil, nil, ""
		}
	}
}

// recordResult records the result of a write. mu is held.
func (s *sqlConn) recordResult(w *Write, o postgres.Outcome) {
	w.Unknown = o.Error == postgres.NoReply
	switch {
	case o.Error != "" || o.Rows == 0 && !uncounted.MatchString(w.Text):
		w.Accepted = time.Time{} // the server undid the write
	case o.InTransaction:
		s.open = append(s.open, w)
	default:
		s.accept(w.Sent, w)
	}
}

// uncounted matches the writes for which the server reports no number of rows.
var uncounted = regexp.MustCompile(`(?i)^(CALL|DO|TRUNCATE)\b`)

var (
	innerSQL = regexp.MustCompile(`"[^"]*"|\([^()"]*\)`)
	mainVerb = regexp.MustCompile(`(?i)\b(SELECT|CALL|DO|EXECUTE|INSERT|UPDATE|DELETE|MERGE|TRUNCATE|COPY)\b`)
)

// mayHideRefusal reports whether a write looks accepted even if it changed nothing. PostgreSQL counts
// changed rows only for the outermost statement, and not for a function or a WITH query inside it.
func (w *Write) mayHideRefusal() bool {
	if w.service != "" || w.key != "" {
		return w.opaque
	}
	outer := w.Text
	for innerSQL.MatchString(outer) {
		outer = innerSQL.ReplaceAllString(outer, " ")
	}
	return slices.Contains([]string{"SELECT", "CALL", "DO", "EXECUTE"}, strings.ToUpper(mainVerb.FindString(outer)))
}

// hasChanges reports whether the open transaction has changed data.
func (s *sqlConn) hasChanges() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.open) > 0
}

// Lost records that the proxy no longer sees the writes of this connection.
func (s *sqlConn) Lost(reason error) { s.missed("PostgreSQL: " + reason.Error()) }

// Close does nothing: writes that were not committed count as not accepted.
func (s *sqlConn) Close() {}
