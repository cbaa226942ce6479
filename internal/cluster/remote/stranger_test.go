package remote

import (
	"context"
	"errors"
	"net"
	"net/http"
	"testing"

	"lockchaos/internal/sys/secret"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// Without a token, an agent serves only its own user. With one, it serves each user who has it.
func TestAgentRefusesStrangers(t *testing.T) {
	t.Parallel()
	testtier.Needs(t, testtier.Root)
	stranger := &http.Transport{DisableKeepAlives: true, DialContext: func(_ context.Context, _, addr string) (net.Conn, error) {
		return redistest.DialAsStranger(addr)
	}}
	for _, token := range []secret.Token{{}, token} {
		addr, _ := agentWith(t, token)
		if _, err := AskHealth(deadline(t), addr, token); err != nil {
			t.Errorf("our own user is refused: %v", err)
		}
		for path, method := range map[string]string{pathHealth: "GET", pathSession: "POST", pathTunnel: "POST", pathNode: "PUT"} {
			r, err := newRequest(deadline(t), method, addr, path, token, nil)
			if err != nil {
				t.Fatal(err)
			}
			if !token.Absent() && path != pathHealth {
				continue
			}
			reply, err := stranger.RoundTrip(r)
			if err != nil {
				t.Fatal(err)
			}
			if token.Absent() && !errors.Is(refusal(reply), errStranger) || !token.Absent() && reply.StatusCode != http.StatusOK {
				t.Errorf("without a token: %t: another user gets %s for %s", token.Absent(), reply.Status, path)
			}
			reply.Body.Close()
		}
	}
}
