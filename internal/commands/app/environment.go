package app

import (
	"cmp"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// environment returns the environment of the command. Variables such as REDIS_URL contain the
// addresses of the servers. more is Command.Env.
func (lab *Lab) environment(more []string) []string {
	addrs := make([]string, len(lab.redis))
	for i, f := range lab.redis {
		addrs[i] = f.addr
	}
	env := slices.Concat(withoutDetours(os.Environ()), slices.DeleteFunc(lab.redirected(), springDetour.MatchString))
	env = lab.redis[0].environment(env)
	if os.Getenv("COLUMNS") == "" {
		env = append(env, "COLUMNS=200") // otherwise pytest shortens the reason of a failure
	}
	places, login := []string{"{redis}", strings.Join(addrs, ",")}, []string{"{postgres}", ""}
	if db := lab.database; db != nil {
		env = db.environment(env)
		if !hasOtherDatasource(append(os.Environ(), more...)) {
			env = append(env, db.datasource()...)
		}
		login = []string{"{postgres}", db.addr, "{pguser}", db.settings.User, "{pgpassword}", db.settings.Password, "{pgdatabase}", db.settings.Database}
	}
	for _, s := range lab.relays {
		env, places = append(env, s.environment()...), append(places, "{"+s.name+"}", s.Addr())
	}
	for _, v := range more {
		name, value, _ := strings.Cut(v, "=")
		if value == "redis" || value == "postgres" {
			value = "{" + value + "}"
		}
		pairs := slices.Clone(login)
		for i := 3; i < len(pairs) && strings.Contains(value, "://"); i += 2 {
			pairs[i] = escape(pairs[i])
		}
		env = append(env, name+"="+strings.NewReplacer(slices.Concat(places, pairs)...).Replace(value))
	}
	return env
}

// escape makes a text fit for any part of a URL.
func escape(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }

// springDetour matches the variables with which Spring Boot would reach a server without our proxy.
var springDetour = lazy.Compile(`(?i)^SPRING_(\w+=(jdbc|r2dbc):(\w+:)*postgres|(DATA_)?REDIS_(\w+_NODES|REDISSON_))`)

// withoutDetours removes the variables that would win over the address of a proxy.
func withoutDetours(env []string) []string {
	return slices.DeleteFunc(env, func(v string) bool {
		return springDetour.MatchString(v) || strings.HasPrefix(v, "PGHOSTADDR=") || strings.HasPrefix(v, "PGSERVICE=")
	})
}

// environment returns env with the variables that lead a client to the proxy.
func (f *redisFront) environment(env []string) []string {
	host, port, _ := net.SplitHostPort(f.addr)
	spring := map[string]string{"URL": f.local(), "HOST": host, "PORT": port, "DATABASE": strings.Trim(f.url.Path, "/"),
		"USERNAME": f.options.Username, "PASSWORD": f.options.Password}
	if f.grouped() {
		spring[strings.ToUpper(f.mode)+"_NODES"] = f.addr
	}
	env = slices.DeleteFunc(env, func(v string) bool {
		return !f.grouped() && strings.HasPrefix(strings.Replace(v, "DATA_", "", 1), "SPRING_REDIS_SENTINEL_")
	})
	env = withValues(withValues(env, "SPRING_REDIS_", spring), "SPRING_DATA_REDIS_", spring) // Spring Boot 2, and later versions
	return append(env, "SPRING_REDIS_SSL=false", "SPRING_DATA_REDIS_SSL_ENABLED=false",
		"REDIS_URL="+f.local(), "REDIS_ADDR="+f.addr, "REDIS_HOST="+host, "REDIS_PORT="+port)
}

// environment returns env with the variables that lead a client to the proxy.
func (db *databaseFront) environment(env []string) []string {
	env = slices.DeleteFunc(env, func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return strings.HasPrefix(name, "PG") && forProxyOnly(name[len("PG"):])
	})
	// A private server has no URL of the user, so an inherited DATABASE_URL keeps its driver: see redirected.
	if inherited := os.Getenv("DATABASE_URL"); inherited == "" || isPostgres(inherited) && !db.private {
		env = append(env, "DATABASE_URL="+db.local())
	}
	host, port, _ := net.SplitHostPort(db.addr)
	return withValues(env, "PG", map[string]string{"HOST": host, "PORT": port, "SSLMODE": "disable",
		"USER": db.settings.User, "PASSWORD": db.settings.Password, "DATABASE": db.settings.Database})
}

// datasource returns the variables for Spring Boot. Without a login of ours, the application keeps its own.
func (db *databaseFront) datasource() []string {
	values := map[string]string{"URL": db.jdbc()}
	if cmp.Or(db.url.User.Username(), db.settings.Password) != "" {
		values["USERNAME"], values["PASSWORD"] = db.settings.User, db.settings.Password
	}
	return withValues(nil, "SPRING_DATASOURCE_", values)
}

func (db *databaseFront) jdbc() string {
	return "jdbc:postgresql://" + db.addr + "/" + escape(db.settings.Database) + "?sslmode=disable"
}

// hasOtherDatasource reports whether the user has given Spring Boot another database than PostgreSQL.
func hasOtherDatasource(env []string) bool {
	return slices.ContainsFunc(env, func(v string) bool {
		return strings.HasPrefix(v, "SPRING_DATASOURCE_URL=jdbc:") && !springDetour.MatchString(v)
	})
}

// withValues appends the variables that are not empty.
func withValues(env []string, prefix string, values map[string]string) []string {
	for name, value := range values {
		if value != "" {
			env = append(env, prefix+name+"="+value)
		}
	}
	return env
}
