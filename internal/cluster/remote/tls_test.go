package remote

import (
	"net"
	"strings"
	"testing"

	"lockchaos/internal/testkit/redistest"
)

// A server that needs TLS, a client certificate and a login works like any other. A server with a
// wrong certificate does not get the password.
func TestTLS(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := l.Addr().String()
	_, port, _ := net.SplitHostPort(addr)
	l.Close()
	cert, key := redistest.Certificate(t, "redis.test")
	s := redistest.Start(t, "--tls-port", port, "--tls-cert-file", cert, "--tls-key-file", key, "--tls-ca-cert-file", cert)
	good := limited(t, s)
	good.Server, good.TLS, good.CA, good.Cert, good.Key, good.ServerName = addr, true, cert, cert, key, "redis.test"
	with := func(change func(*Plain)) Plain {
		p := good
		change(&p)
		return p
	}
	stranger, strangersKey := redistest.Certificate(t, "redis.test")
	for name, c := range map[string]struct {
		plain Plain
		says  string
	}{
		"all right":             {good, ""},
		"another name":          {with(func(p *Plain) { p.ServerName = "" }), "certificate"},
		"an unknown authority":  {with(func(p *Plain) { p.CA = "" }), "unknown authority"},
		"another's CA":          {with(func(p *Plain) { p.CA = stranger }), "TLS with"},
		"no client certificate": {with(func(p *Plain) { p.Cert, p.Key = "", "" }), "log in at"},
		"another's certificate": {with(func(p *Plain) { p.Cert, p.Key = stranger, strangersKey }), "log in at"},
		"no TLS":                {with(func(p *Plain) { p.TLS = false }), "log in at"},
		"no such file":          {with(func(p *Plain) { p.CA = "/nonexistent" }), "ca: open /nonexistent"},
		"a key as CA":           {with(func(p *Plain) { p.CA = key }), "no certificate in it"},
		"a key that is another": {with(func(p *Plain) { p.Key = strangersKey }), "does not match"},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := openPlainServers(deadline(t), map[string]Plain{"n": c.plain})
			if err == nil {
				err = p.Close()
			}
			// A busy machine may fail the check of the latency, which runs only after TLS and the login have worked.
			if err != nil && strings.Contains(err.Error(), "connecting and a PING take") {
				err = nil
			}
			if (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
				t.Errorf("it says %v, expected %q", err, c.says)
			}
		})
	}
}
