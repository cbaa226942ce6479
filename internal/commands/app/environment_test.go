package app

import (
	"net/url"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

func variables(lab *Lab, more ...string) map[string]string {
	all := map[string]string{}
	for _, v := range lab.environment(more) {
		name, value, _ := strings.Cut(v, "=")
		all[name] = value
	}
	return all
}

func TestPrivateLogin(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	lab := openLab(t, Servers{})
	const script = `
import os, sqlalchemy
assert "?" not in os.environ["DATABASE_URL"] # SQLAlchemy passes parameters on to drivers that refuse them
for name in "DATABASE_URL", "OWN":
    with sqlalchemy.create_engine(os.environ[name]).connect() as c:
        print(c.execute(sqlalchemy.text("select split_part(rolpassword, ':', 1) from pg_authid where rolname = user")).scalar())`
	command := Command{Args: []string{"/usr/bin/python3", "-c", script}, Env: []string{"OWN=postgresql+psycopg2://{pguser}:{pgpassword}@{postgres}/{pgdatabase}"}}
	r, err := lab.Run(t.Context(), command, Quiet, nil)
	if err != nil {
		t.Fatal(err)
	}
	if r.Output != strings.Repeat("SCRAM-SHA-256$4096\n", 2) {
		t.Error(r.Output)
	}
}

func TestVariablesForOwnServers(t *testing.T) {
	const password = "a b+c@d/e"
	for name, value := range map[string]string{
		"SPRING_DATASOURCE_URL": "jdbc:postgresql://real/shop", "SPRING_FLYWAY_URL": "jdbc:postgresql://real/shop",
		"SPRING_R2DBC_URL": "r2dbc:pool:postgresql://real/shop", "SPRING_REDIS_HOST": "real", "SPRING_DATA_REDIS_URL": "redis://real",
		"SPRING_DATA_REDIS_CLUSTER_NODES_0": "real:1", "SPRING_REDIS_SENTINEL_MASTER": "real", "SPRING_REDIS_REDISSON_FILE": "real",
	} {
		t.Setenv(name, value)
	}
	postgres := url.URL{Scheme: "postgres", User: url.UserPassword("anna", password), Host: "127.0.0.1:" + reservedPort(t), Path: "shop"}
	lab := openLab(t, Servers{Redis: []string{redistest.Start(t).Addr + "/2"}, Postgres: postgres.String()})
	got := variables(lab, "PLAIN={pgpassword}", "URL=postgres://{pguser}:{pgpassword}@{postgres}/{pgdatabase}")
	for name, value := range got {
		if strings.HasPrefix(name, "SPRING_") && strings.Contains(value, "real") {
			t.Errorf("the command gets %s=%s", name, value)
		}
	}
	for name, want := range map[string]string{
		"PLAIN": password, "SPRING_DATASOURCE_PASSWORD": password, "SPRING_DATASOURCE_USERNAME": "anna",
		"SPRING_DATASOURCE_URL": "jdbc:postgresql://" + lab.database.addr + "/shop?sslmode=disable",
		"SPRING_REDIS_PORT":     got["REDIS_PORT"], "SPRING_DATA_REDIS_URL": got["REDIS_URL"], "SPRING_DATA_REDIS_DATABASE": "2",
	} {
		if got[name] != want {
			t.Errorf("%s=%s, want %s", name, got[name], want)
		}
	}
	if parsed, err := pgx.ParseConfig(got["URL"]); err != nil || parsed.Password != password || parsed.Database != "shop" {
		t.Errorf("URL=%s: %v", got["URL"], err)
	}
	if got := variables(lab, "SPRING_DATASOURCE_URL=jdbc:mariadb://{DB}/shop"); got["SPRING_DATASOURCE_USERNAME"] != "" {
		t.Error("MariaDB gets the user of PostgreSQL")
	}
}
