package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

const null = "NULL"

// columnsQuery lists each column of the user's tables: whether it is in the primary key, whether a
// sequence fills it, and the table that it refers to.
const columnsQuery = `
SELECT t.oid::regclass::text, a.attname::text,
	EXISTS (SELECT FROM pg_index i WHERE i.indrelid = t.oid AND i.indisprimary AND a.attnum = ANY (i.indkey)),
	a.attidentity <> '' OR coalesce(pg_get_expr(d.adbin, d.adrelid) LIKE '%nextval(%', false),
	coalesce((SELECT min(f.confrelid::regclass::text) FROM pg_constraint f WHERE f.conrelid = t.oid AND f.contype = 'f' AND f.conkey = ARRAY[a.attnum]), '')
FROM pg_class t
JOIN pg_namespace n ON n.oid = t.relnamespace
JOIN pg_attribute a ON a.attrelid = t.oid AND a.attnum > 0 AND NOT a.attisdropped
LEFT JOIN pg_attrdef d ON d.adrelid = t.oid AND d.adnum = a.attnum
WHERE t.relkind = 'r' AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema'
ORDER BY 1, a.attnum`

type sqlColumn struct {
	Table, Name    string
	Key, Generated bool
	Refers         string
}

// ReadPostgres adds the tables of a database, with prefix before their names.
func (s State) ReadPostgres(ctx context.Context, conn *pgx.Conn, prefix string, skip func(table string) bool) error {
	rows, _ := conn.Query(ctx, columnsQuery) // CollectRows returns the error
	columns, err := pgx.CollectRows(rows, pgx.RowToStructByPos[sqlColumn])
	if err != nil {
		return err
	}
	ids := slices.DeleteFunc(slices.Clone(columns), func(c sqlColumn) bool { return !c.Key || !c.Generated })
	tables := map[string]*Table{}
	for _, c := range columns {
		t := cmp.Or(tables[c.Table], &Table{Unit: "rows", Family: prefix + "other tables", Sequences: map[string]Column{}})
		tables[c.Table] = t
		if c.Key {
			t.Key = append(t.Key, c.Name)
		}
		stem, named := strings.CutSuffix(c.Name, "_id")
		if c.Generated {
			t.Sequences[c.Name] = Column{prefix + c.Table, c.Name}
		} else if i := slices.IndexFunc(ids, func(id sqlColumn) bool { return id.Table == c.Refers }); i >= 0 {
			t.Sequences[c.Name] = Column{prefix + ids[i].Table, ids[i].Name}
		} else if named && slices.ContainsFunc(ids, func(id sqlColumn) bool { return id.Table == stem || id.Table == stem+"s" }) {
			t.MaybeIDs = append(t.MaybeIDs, c.Name)
		}
	}
	var unread []error
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		if skip(prefix + name) {
			continue
		}
		switch err := tables[name].read(ctx, conn, name); {
		case err == nil:
			s[prefix+name] = tables[name]
		case ctx.Err() != nil || conn.IsClosed():
			return fmt.Errorf("table %s: %w", name, err)
		default:
			unread = append(unread, fmt.Errorf("table %s: %w. To leave it out, add --ignore '%s'", name, err, prefix+name))
		}
	}
	return errors.Join(unread...)
}

// read reads the rows. The server has quoted the name.
func (t *Table) read(ctx context.Context, conn *pgx.Conn, name string) error {
	result := conn.PgConn().ExecParams(ctx, fmt.Sprintf("SELECT * FROM ONLY %s LIMIT %d", name, MaxRows+1), nil, nil, nil, nil).Read()
	switch {
	case result.Err != nil:
		return result.Err
	case len(result.Rows) > MaxRows:
		return fmt.Errorf("it has more than %d rows", MaxRows)
	case t.Key == nil:
		t.Key = []string{"id"}
	}
	uses := map[string]int{}
	for _, row := range result.Rows {
		values := map[string]string{}
		var key []string
		for i, f := range result.FieldDescriptions {
			values[f.Name] = string(row[i])
			if row[i] == nil {
				values[f.Name] = null
			}
			if slices.Contains(t.Key, f.Name) {
				key = append(key, f.Name+"="+values[f.Name])
			}
		}
		r := NewRow(strings.Join(key, " "), values)
		t.Rows = append(t.Rows, r)
		uses[r.Key]++
	}
	for i, r := range t.Rows {
		if uses[r.Key] > 1 {
			t.Rows[i].Key = ""
		}
	}
	return nil
}
