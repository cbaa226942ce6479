package relay

import (
	"bytes"
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"
)

// Request is an HTTP request of a client.
type Request struct {
	Method string
	URL    *url.URL
	Header http.Header
	Body   []byte // at most maxBody bytes
	Status int    // of the reply; 0 if there is none
}

const maxBody = 1 << 20

// Changes reports whether the method may change something.
func (r Request) Changes() bool {
	return r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodOptions
}

// Accepted reports whether the service has carried out a change.
func (r Request) Accepted() bool {
	return r.Changes() && r.Status >= http.StatusOK && r.Status <= http.StatusSeeOther
}

// Unclear reports whether the service may have carried out a change without saying so.
func (r Request) Unclear() bool {
	return r.Changes() && (r.Status == 0 || r.Status >= http.StatusInternalServerError)
}

// serveHTTP forwards the requests of one client. Each gets a new connection to the service.
func (r *Relay) serveHTTP(ctx context.Context, client net.Conn, hook Hook) {
	target := &url.URL{Scheme: "http", Host: r.service}
	if r.secure {
		target.Scheme = "https"
	}
	silent := log.New(io.Discard, "", 0)
	transport := &http.Transport{DisableKeepAlives: true, DisableCompression: true}
	server := http.Server{ErrorLog: silent, Handler: http.HandlerFunc(func(w http.ResponseWriter, in *http.Request) {
		body, err := io.ReadAll(io.LimitReader(in.Body, maxBody))
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		in = in.WithContext(ctx) // like a late packet, the request arrives even if its client has given up
		in.Body = io.NopCloser(io.MultiReader(bytes.NewReader(body), in.Body))
		request := &Request{Method: in.Method, URL: in.URL, Header: in.Header, Body: body}
		report := hook(ctx, request, nil)
		done := sync.OnceValue(func() bool { return report(request.Status != 0) })
		defer done()
		(&httputil.ReverseProxy{
			Transport: transport, ErrorLog: silent,
			Rewrite: func(p *httputil.ProxyRequest) { p.SetURL(target) },
			ModifyResponse: func(reply *http.Response) error {
				request.Status = reply.StatusCode
				if done() {
					_ = reply.Body.Close() // the client gets no part of it
					panic(http.ErrAbortHandler)
				}
				return nil
			},
		}).ServeHTTP(w, in)
	})}
	l := &single{Conn: client, closed: make(chan struct{})}
	_ = server.Serve(l) // ends when the connection is closed
}

// single is a connection, and a listener that accepts only this connection.
type single struct {
	net.Conn
	accepted bool
	once     sync.Once
	closed   chan struct{}
}

func (s *single) Accept() (net.Conn, error) {
	if !s.accepted {
		s.accepted = true
		return s, nil
	}
	<-s.closed
	return nil, net.ErrClosed
}

func (s *single) Addr() net.Addr { return s.LocalAddr() }

func (s *single) Close() error {
	s.once.Do(func() { close(s.closed) })
	return s.Conn.Close()
}
