package servers

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lockchaos/app/postgres"
	"lockchaos/explore/internal/stepping"
)

// mainStatement returns the statement of a step that matters most.
func mainStatement(all []postgres.Statement) postgres.Statement {
	for _, kind := range []postgres.Kind{postgres.Write, postgres.Lock, postgres.Commit, postgres.Rollback, postgres.Read} {
		if i := slices.IndexFunc(all, func(s postgres.Statement) bool { return s.Kind == kind }); i >= 0 {
			return all[i]
		}
	}
	return postgres.Statement{Kind: postgres.Other, Text: string(postgres.Other)}
}

// setUp matches the statements that prepare a session or a schema. A client may send them only once.
var setUp = regexp.MustCompile(`(?i)^(SET|RESET|PREPARE|DEALLOCATE|DISCARD|SAVEPOINT|RELEASE|ROLLBACK|LISTEN|UNLISTEN|CLOSE|CREATE OR REPLACE|(CREATE|ALTER) .* IF NOT EXISTS)\b`)

// kindOf returns the most that a statement may do. One that we do not know may write.
func (s *stage) kindOf(statement postgres.Statement) postgres.Kind {
	switch statement.Kind {
	case postgres.Other:
		if !setUp.MatchString(statement.Text) {
			return postgres.Write
		}
	case postgres.Read, postgres.Lock:
		parts := []postgres.Statement{statement}
		for _, name := range stepping.SQLCalls(statement.Text) {
			parts = append(parts, postgres.Statement{Kind: s.kindOfFunction(name)})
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

func (s *stage) kindOfFunction(name string) postgres.Kind {
	kind, known := s.functions[name]
	if !known {
		kind, _ = s.askSQL(fmt.Sprintf(functionKind, name, strings.ToLower(name))) // the stage keeps the error
	}
	if kind != "" { // a host may still create the function
		s.functions[name] = kind
	}
	return postgres.Kind(kind)
}
