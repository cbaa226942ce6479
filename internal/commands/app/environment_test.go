package app

import (
	"maps"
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

func TestNoInheritedVariableLeadsToItsServer(t *testing.T) {
	inherited := map[string]string{
		"DATABASE_URL": "postgresql+asyncpg://anna:hush@real:5432/shop", "PGHOST": "real", "PGHOSTADDR": "real", "PGSERVICE": "real",
		"JDBC_URL": "jdbc:postgresql://real/shop", "DSN": "host=real dbname=shop", "POSTGRES_HOST": "real", "POSTGRES_PORT": "5432",
		"CELERY_BROKER_URL": "rediss://:hush@real:6380/3", "REDIS_SENTINELS": "real:26379,real:26380", "APP_REDIS_MASTER_HOST": "real",
	}
	kept := map[string]string{"MAIL_HOST": "mail", "REDIS_IMAGE_URL": "https://example.com/redis", "ALLOWED_URL": "redis://127.0.0.1:7", "REDIS_VERSION": "7.0"}
	for _, all := range []map[string]string{inherited, kept} {
		for name, value := range all {
			t.Setenv(name, value)
		}
	}
	servers := Servers{Names: Names{Ignore: []string{"127.0.0.1:7"}}}
	redis := []*redisFront{{forwarder: forwarder{"127.0.0.1:11", url.URL{Scheme: "redis", Path: "/0"}}}}
	private := &databaseFront{forwarder: forwarder{"127.0.0.1:12", url.URL{Scheme: "postgresql", Path: "/app"}}, settings: &pgx.ConnConfig{}, private: true}
	for database, wantURL := range map[*databaseFront]string{nil: "postgresql+asyncpg://" + noPostgres + "/none", private: "postgresql+asyncpg://127.0.0.1:12/app"} {
		got := variables(&Lab{servers: servers, redis: redis, database: database})
		for name := range inherited {
			if strings.Contains(got[name], "real") || strings.Contains(got[name], "hush") || strings.Contains(got[name], "5432") {
				t.Errorf("the command gets %s=%s", name, got[name])
			}
		}
		want := map[string]string{"DATABASE_URL": wantURL, "CELERY_BROKER_URL": "redis://127.0.0.1:11/3", "REDIS_SENTINELS": "127.0.0.1:11", "APP_REDIS_MASTER_PORT": "11"}
		maps.Copy(want, kept)
		for name, value := range want {
			if got[name] != value {
				t.Errorf("%s=%s, want %s", name, got[name], value)
			}
		}
	}
}

func TestEachServerOfRedlockKeepsItsProxy(t *testing.T) {
	t.Setenv("LOCK_B", "redis://localhost:7002")
	t.Setenv("REDIS_NODES", "localhost:7002,localhost:7001")
	lab := &Lab{redis: []*redisFront{
		{forwarder: forwarder{"127.0.0.1:11", url.URL{Scheme: "redis", Host: "127.0.0.1:7001"}}},
		{forwarder: forwarder{"127.0.0.1:12", url.URL{Scheme: "redis", Host: "127.0.0.1:7002"}}},
	}}
	if got := variables(lab); got["LOCK_B"] != "redis://127.0.0.1:12" || got["REDIS_NODES"] != "127.0.0.1:12,127.0.0.1:11" {
		t.Errorf("LOCK_B=%s REDIS_NODES=%s", got["LOCK_B"], got["REDIS_NODES"])
	}
}
