package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/commands/app/state"
)

// Start says how each run gets the same starting state. Both commands are lines for the shell.
type Start struct {
	Setup string // runs once; private servers are later restored to the state after it
	Reset string // runs before each run, for all other data
}

// snapshot is the data of the private servers. The servers of the user are never in it.
type snapshot struct {
	lab       *Lab
	reset     *Command
	keys      []dumpedKey
	databases []string // each has a copy with snapshotPrefix and its index as its name
	// properties are the statements that give the databases what a copy lacks.
	properties []string
}

type dumpedKey struct {
	server      *redisFront
	db          int
	name, value string
	ttl         time.Duration
}

const snapshotPrefix = "lockchaos_snapshot_"

// aside runs a command whose traffic belongs to no run.
func (lab *Lab) aside(ctx context.Context, flag string, c Command) error {
	c.Stop = max(c.Stop, longestQuiet)
	r, err := lab.Run(ctx, c, Quiet, nil)
	if err == nil && r.Failed {
		err = r.failure("the command of " + flag + " fails")
	}
	return err
}

// prepare runs the setup, and saves the data of the private servers.
func (lab *Lab) prepare(ctx context.Context, c Command, start Start) (*snapshot, error) {
	if start.Setup != "" {
		if err := lab.aside(ctx, "--setup", c.shell(start.Setup)); err != nil {
			return nil, err
		}
	}
	s := &snapshot{lab: lab}
	if start.Reset != "" {
		s.reset = new(c.shell(start.Reset))
	}
	for _, f := range lab.redis {
		if f.private {
			if err := s.saveKeys(ctx, f); err != nil {
				return nil, fmt.Errorf("cannot save the private Redis: %w", err)
			}
		}
	}
	return s, s.changeDatabases(ctx, func(conn *pgx.Conn, present []string) (statements []string, err error) {
		s.databases = present
		for i, name := range present {
			statements = append(statements, fmt.Sprintf("DROP DATABASE IF EXISTS %s%d", snapshotPrefix, i),
				fmt.Sprintf("CREATE DATABASE %s%d TEMPLATE %s", snapshotPrefix, i, pgx.Identifier{name}.Sanitize()))
		}
		return statements, conn.QueryRow(ctx, saveProperties, present).Scan(&s.properties)
	})
}

// saveProperties writes the statements for snapshot.properties. They change the catalogs directly,
// because GRANT would lose the grantor, and ALTER DATABASE SET would quote a list as one value.
const saveProperties = `SELECT array_agg(statement) FROM pg_database d, LATERAL (
	SELECT format('ALTER DATABASE %1$I OWNER TO %2$I; COMMENT ON DATABASE %1$I IS %3$L;
		UPDATE pg_database SET datacl = %4$L, datconnlimit = %5$s WHERE datname = %1$L',
		datname, pg_get_userbyid(datdba), shobj_description(d.oid, 'pg_database'), datacl, datconnlimit)
	UNION ALL
	SELECT format('INSERT INTO pg_db_role_setting SELECT oid, %s, %L FROM pg_database WHERE datname = %L', setrole, setconfig, datname)
	FROM pg_db_role_setting WHERE setdatabase = d.oid
) s (statement) WHERE datname = ANY ($1)`

func (s *snapshot) saveKeys(ctx context.Context, f *redisFront) error {
	return f.eachDatabase(ctx, func(db int, c redis.Cmdable) error {
		keys, err := state.Keys(ctx, c, func(string) bool { return false })
		for _, key := range keys {
			ttl := max(0, c.PTTL(ctx, key).Val())
			if value, err := c.Dump(ctx, key).Result(); err == nil {
				s.keys = append(s.keys, dumpedKey{f, db, key, value, ttl})
			} else if !errors.Is(err, redis.Nil) {
				return err
			}
		}
		return err
	})
}

// restore brings back the starting state.
func (s *snapshot) restore(ctx context.Context) error {
	var errs []error
	for _, f := range s.lab.redis {
		if f.private {
			errs = append(errs, f.client.FlushAll(ctx).Err())
		}
	}
	for _, k := range s.keys {
		errs = append(errs, k.server.in(ctx, k.db, func(c redis.Cmdable) error { return c.Restore(ctx, k.name, k.ttl, k.value).Err() }))
	}
	if err := cmp.Or(errs...); err != nil {
		return fmt.Errorf("cannot restore the private Redis: %w", err)
	}
	err := s.changeDatabases(ctx, func(_ *pgx.Conn, present []string) (statements []string, _ error) {
		for _, name := range present {
			statements = append(statements, "DROP DATABASE "+pgx.Identifier{name}.Sanitize()+" WITH (FORCE)")
		}
		for i, name := range s.databases {
			statements = append(statements, fmt.Sprintf("CREATE DATABASE %s TEMPLATE %s%d", pgx.Identifier{name}.Sanitize(), snapshotPrefix, i))
		}
		return append(statements, s.properties...), nil
	})
	if err != nil || s.reset == nil {
		return err
	}
	return s.lab.aside(ctx, "--reset", *s.reset)
}

// skipNumbers lets each sequence of the private PostgreSQL skip some numbers, as a rollback does. It
// reports whether there is such a server.
func (s *snapshot) skipNumbers(ctx context.Context) (bool, error) {
	const skip = `SELECT setval(format('%I.%I', schemaname, sequencename), next::bigint)
		FROM pg_sequences, LATERAL (SELECT coalesce(last_value, start_value - increment_by) + $1::numeric * increment_by AS next) n
		WHERE next BETWEEN min_value AND max_value`
	for _, name := range s.databases {
		if err := s.lab.database.in(ctx, name, func(conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, skip, state.Skip)
			return err
		}); err != nil {
			return false, fmt.Errorf("private PostgreSQL: cannot advance the sequences of %s: %w", name, err)
		}
	}
	return len(s.databases) > 0, nil
}

// changeDatabases runs statements on the private PostgreSQL, if there is one.
func (s *snapshot) changeDatabases(ctx context.Context, plan func(conn *pgx.Conn, present []string) ([]string, error)) error {
	db := s.lab.database
	if db == nil || !db.private {
		return nil
	}
	present, err := db.names(ctx)
	if err != nil {
		return err
	}
	return db.in(ctx, "template1", func(conn *pgx.Conn) error {
		statements, err := plan(conn, present)
		if err != nil {
			return fmt.Errorf("private PostgreSQL: %w", err)
		}
		for _, statement := range statements {
			if _, err := conn.Exec(ctx, statement); err != nil {
				return fmt.Errorf("private PostgreSQL: %s: %w", statement, err)
			}
		}
		return nil
	})
}

// names returns the databases of the application.
func (db *databaseFront) names(ctx context.Context) (list []string, err error) {
	if !db.private {
		db.used.Range(func(name, _ any) bool {
			list = append(list, name.(string))
			return true
		})
		return list, nil
	}
	err = db.in(ctx, "template1", func(conn *pgx.Conn) error {
		return conn.QueryRow(ctx, "SELECT array_agg(datname::text) FROM pg_database WHERE NOT datistemplate AND NOT starts_with(datname, $1)", snapshotPrefix).Scan(&list)
	})
	return list, err
}

// eachDatabase visits the databases that have keys. Without the right to ask for them, it visits the
// database of the URL.
func (f *redisFront) eachDatabase(ctx context.Context, visit func(db int, c redis.Cmdable) error) error {
	names := []string{f.url.Path}
	if info, err := f.client.InfoMap(ctx, "keyspace").Result(); err == nil {
		names = slices.Collect(maps.Keys(info["Keyspace"]))
	}
	for _, name := range names {
		db, _ := strconv.Atoi(strings.TrimLeft(name, "/db")) // no number means database 0
		if err := f.in(ctx, db, func(c redis.Cmdable) error { return visit(db, c) }); err != nil {
			return err
		}
	}
	return nil
}

// readState reads the data in Redis and PostgreSQL, without the keys for which isLock returns true.
func (lab *Lab) readState(ctx context.Context, isLock func(key string) bool) (state.State, error) {
	s, ignored := state.State{}, lab.servers.Names.ignored
	masters, err := lab.masters(ctx)
	if err != nil {
		return nil, err
	}
	for _, f := range masters {
		if err := f.eachDatabase(ctx, func(db int, c redis.Cmdable) error {
			in := keyName(db, "", "")
			return state.ReadRedis(ctx, s, c, f.table(in), func(key string) bool { return ignored(in+key) || isLock(in+key) })
		}); err != nil {
			return nil, settingError("cannot read the data of Redis at %s: %w", f.url.Host, err)
		}
	}
	db := lab.database
	if db == nil {
		return s, nil
	}
	names, err := db.names(ctx)
	for _, name := range names {
		prefix := name + "."
		if name == db.settings.Database {
			prefix = ""
		}
		err = errors.Join(err, db.in(ctx, name, func(conn *pgx.Conn) error { return s.ReadPostgres(ctx, conn, prefix, ignored) }))
	}
	if err != nil {
		return nil, settingError("cannot read the data of PostgreSQL at %s: %w", db.url.Host, err)
	}
	return s, nil
}
