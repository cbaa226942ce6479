package links

import (
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"sync"

	toxiproxy "github.com/Shopify/toxiproxy/v2"
	toxiclient "github.com/Shopify/toxiproxy/v2/client"
)

// API is Toxiproxy's HTTP API for the links of one run. It listens on a loopback address from the
// first toxic on, and needs a password, because other users of the machine can reach it.
type API struct {
	password string

	mu      sync.Mutex
	closed  bool
	http    *http.Server // nil before the first toxic
	proxies *toxiproxy.ProxyCollection
	client  *toxiclient.Client
}

// NewAPI returns an API that does not listen yet.
func NewAPI(password string) *API { return &API{password: password} }

// open makes a proxy known to the API, and returns the client's handle of it.
func (a *API) open(p *toxiproxy.Proxy) (*toxiclient.Proxy, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		return nil, net.ErrClosed
	}
	if a.http == nil {
		if err := a.listen(); err != nil {
			return nil, fmt.Errorf("cannot listen for the API of Toxiproxy: %w", err)
		}
	}
	if err := a.proxies.Add(p, false); err != nil && !errors.Is(err, toxiproxy.ErrProxyAlreadyExists) {
		return nil, err
	}
	return a.client.Proxy(p.Name)
}

func (a *API) listen() error {
	ln, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return err
	}
	server := NewToxiproxy()
	a.proxies = server.Collection
	a.http = &http.Server{Addr: ln.Addr().String(), Handler: a.guard(server.Routes()), ReadHeaderTimeout: DialTimeout}
	// The client has no setting for a password. net/http takes it from the URL, and hides it in errors.
	a.client = toxiclient.NewClient((&url.URL{Scheme: "http", Host: a.http.Addr, User: url.UserPassword("chaos", a.password)}).String())
	go a.http.Serve(ln) // it ends with Close
	return nil
}

func (a *API) guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, given, ok := r.BasicAuth(); !ok || subtle.ConstantTimeCompare([]byte(given), []byte(a.password)) != 1 {
			http.Error(w, "this API needs the password of the run", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Close stops the API. It may be called twice.
func (a *API) Close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed = true; a.http != nil {
		_ = a.http.Close()
	}
}
