package app

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/text/lazy"
)

// writers has the stored functions that may change data, each with the tables that it uses. Names
// have no schema.
type writers map[string][]string

// functionsQuery lists the user's functions that can write. These are the plain functions (prokind f)
// that are VOLATILE (provolatile v). A query cannot call a trigger function, so those are left out.
const functionsQuery = `
SELECT lower(p.proname), regexp_replace(pg_get_functiondef(p.oid), '\s+', ' ', 'g')
FROM pg_proc p
JOIN pg_namespace n ON n.oid = p.pronamespace
JOIN pg_language l ON l.oid = p.prolang
WHERE p.prokind = 'f' AND p.provolatile = 'v' AND p.prorettype <> 'trigger'::regtype
	AND l.lanname NOT IN ('c', 'internal') AND n.nspname NOT IN ('pg_catalog', 'information_schema')`

type function struct{ Name, Definition string }

var (
	writeKeyword = lazy.Compile(`(?i)\b(INSERT|UPDATE|DELETE|MERGE|TRUNCATE|CALL|EXECUTE)\b`)
	calledName   = lazy.Compile(`(\w+)"? ?\(`)
)

// add adds each function that writes, or calls a function that writes.
func (w writers) add(functions []function) {
	for known := -1; known < len(w); {
		known = len(w)
		for _, f := range functions {
			if tables, calls := w.calledBy(f.Definition); calls || writeKeyword.MatchString(f.Definition) {
				w[f.Name] = slices.Compact(slices.Sorted(slices.Values(append(tables, tablesOf(f.Definition)...))))
			}
		}
	}
}

// calledBy reports whether a text calls one of the functions, and returns their tables.
func (w writers) calledBy(sql string) (tables []string, calls bool) {
	if len(w) == 0 {
		return nil, false
	}
	for _, m := range calledName.FindAllStringSubmatch(sql, -1) {
		more, found := w[state.Name(m[1])]
		tables, calls = append(tables, more...), calls || found
	}
	return tables, calls
}

// learnWriters reads the stored functions, if a client has connected since the last call. It keeps the
// functions that it knows, because a reset may drop them until the command creates them again.
//
// It ignores errors: the application may have a login that chaos does not have. db may be nil.
func (db *databaseFront) learnWriters(ctx context.Context) {
	if db == nil || !db.visited.Swap(false) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, changeLimit)
	defer cancel()
	all := writers{}
	maps.Copy(all, db.knownWriters())
	db.used.Range(func(name, _ any) bool {
		_ = db.in(ctx, name.(string), func(conn *pgx.Conn) error {
			rows, _ := conn.Query(ctx, functionsQuery) // CollectRows returns the error
			functions, err := pgx.CollectRows(rows, pgx.RowToStructByPos[function])
			all.add(functions)
			return err
		})
		return true
	})
	db.writers.Store(all)
}

func (db *databaseFront) knownWriters() writers {
	w, _ := db.writers.Load().(writers)
	return w
}
