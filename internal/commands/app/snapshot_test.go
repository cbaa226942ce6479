package app

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/testkit/testtier"
)

func TestRestoreKeepsProperties(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	lab := openLab(t, Servers{})
	const describe = `SELECT string_agg(concat_ws(' ', datname, datdba::regrole, datacl, datconnlimit,
		shobj_description(d.oid, 'pg_database'), setrole::regrole, setconfig), E'\n' ORDER BY datname, setrole)
		FROM pg_database d LEFT JOIN pg_db_role_setting ON setdatabase = d.oid WHERE NOT starts_with(datname, 'lockchaos')`
	after := func(statements ...string) (properties string) {
		if err := lab.database.in(t.Context(), "template1", func(conn *pgx.Conn) error {
			for _, statement := range statements {
				if _, err := conn.Exec(t.Context(), statement); err != nil {
					return err
				}
			}
			return conn.QueryRow(t.Context(), describe).Scan(&properties)
		}); err != nil {
			t.Fatal(err)
		}
		return properties
	}
	want := after(`CREATE ROLE "Shop's"; CREATE ROLE reader`,
		`CREATE DATABASE "it's %s" OWNER "Shop's" CONNECTION LIMIT 7`,
		`COMMENT ON DATABASE app IS 'Anna''s'; REVOKE CONNECT ON DATABASE app FROM PUBLIC;
		GRANT CREATE ON DATABASE app TO reader WITH GRANT OPTION;
		ALTER DATABASE app SET default_transaction_isolation = 'serializable';
		ALTER DATABASE app SET search_path = "a, b", public;
		ALTER ROLE reader IN DATABASE "it's %s" SET work_mem = '8MB'`)
	s, err := lab.prepare(t.Context(), Command{}, Start{})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		after("ALTER DATABASE app SET work_mem = '9MB'; ALTER DATABASE app OWNER TO reader")
		if err := s.restore(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := after(); got != want {
			t.Fatalf("got:\n%s\nwant:\n%s", got, want)
		}
	}
}
