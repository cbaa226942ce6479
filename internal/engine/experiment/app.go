package experiment

import (
	"reflect"

	"lockchaos/internal/client/locks"
)

// appKeys are the keys of an entry for app --twice. That command tests no lock of ours, so it shares no setting with the
// others, and reads its flags itself.
func appKeys() []Key {
	word, list, mapping := reflect.TypeFor[string](), reflect.TypeFor[[]string](), reflect.TypeFor[map[string]any]()
	return []Key{
		{"name", "The name of this `app --twice` test in reports, and of its folder in the results. Default: job.", word},
		{"command", "The command that runs your job once, or sends one request. It runs in the working folder of `chaos run`, without a shell.", word},
		{"through", "The services that get a proxy, such as {CARRIER_URL: \"http://127.0.0.1:8080\"}. Start their mocks before the suite.", mapping},
		{"env", "Further variables with the address of a server, such as {CACHE: redis}.", mapping},
		{"check", "", word}, {"faults", "", list}, {"ignore", "", list}, {"listen", "", list}, {"listen_postgres", "", word},
		{"lock", "", list}, {"postgres", "", word}, {"redis", "", list}, {"reset", "", word}, {"serve", "", word}, {"setup", "", word},
		{"stops", "", reflect.TypeFor[int]()}, {"timeout", "", reflect.TypeFor[locks.Duration]()},
	}
}
