// Package pglogin says how a client logs in to a PostgreSQL server that chaos has started.
package pglogin

import "fmt"

// User is the superuser.
const User = "postgres"

// URL returns the URL of a server.
func URL(addr, password string) string {
	return fmt.Sprintf("postgres://%s:%s@%s/template1?sslmode=disable", User, password, addr)
}
