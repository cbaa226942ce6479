package servers

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/protocol/pgwire"
)

// mainStatement returns the statement of a step that matters most.
func mainStatement(all []pgwire.Statement) pgwire.Statement {
	for _, kind := range []pgwire.Kind{pgwire.Write, pgwire.Lock, pgwire.Commit, pgwire.Rollback, pgwire.Read} {
		if i := slices.IndexFunc(all, func(s pgwire.Statement) bool { return s.Kind == kind }); i >= 0 {
			return all[i]
		}
	}
	return pgwire.Statement{Kind: pgwire.Other, Text: string(pgwire.Other)}
}

// setUp matches the statements that prepare a session or a schema. A client may send them only once.
var setUp = regexp.MustCompile(`(?i)^(SET|RESET|PREPARE|DEALLOCATE|DISCARD|SAVEPOINT|RELEASE|ROLLBACK|LISTEN|UNLISTEN|CLOSE|CREATE OR REPLACE|(CREATE|ALTER) .* IF NOT EXISTS)\b`)

// kindOf returns the most that a statement may do. One that we do not know may write.
func (s *stage) kindOf(statement pgwire.Statement) pgwire.Kind {
	switch statement.Kind {
	case pgwire.Other:
		if !setUp.MatchString(statement.Text) {
			return pgwire.Write
		}
	case pgwire.Read, pgwire.Lock:
		parts := []pgwire.Statement{statement}
		for _, name := range stepping.SQLCalls(statement.Text) {
			parts = append(parts, pgwire.Statement{Kind: s.kindOfFunction(name)})
		}
		return mainStatement(parts).Kind
	}
	return statement.Kind
}

// functionKind gives the kind of the functions with one name, and no row for a keyword. A function that only
// wraps an advisory lock must not meet the errors of a write.
const functionKind = `SELECT CASE
	WHEN prosrc ~* 'advisory' AND prosrc !~* '\m(insert|update|delete|merge|execute|call)\M' THEN 'lock'
	WHEN pronamespace <> 'pg_catalog'::regnamespace THEN 'write'
	WHEN provolatile <> 'v' OR proname ~ '^(clock_timestamp|timeofday|random|gen_random_uuid|currval|lastval|set_config|pg_is_in_recovery|pg_sleep.*)$' THEN 'read'
	ELSE 'write' END AS kind
FROM pg_proc WHERE proname IN ('%s', '%s') ORDER BY kind DESC LIMIT 1`

func (s *stage) kindOfFunction(name string) pgwire.Kind {
	kind, known := s.functions[name]
	if !known {
		kind, _ = s.askSQL(fmt.Sprintf(functionKind, name, strings.ToLower(name))) // the stage keeps the error
	}
	if kind != "" { // a host may still create the function
		s.functions[name] = kind
	}
	return pgwire.Kind(kind)
}
