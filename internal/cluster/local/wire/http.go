package wire

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
)

// Get sends a request over a new connection. from is as in DialFrom. The reply must have the status
// 200. The password, if any, is sent as a bearer token.
func (p Login) Get(ctx context.Context, from, url string) error {
	client := http.Client{Transport: &http.Transport{
		DialContext:       func(ctx context.Context, _, addr string) (net.Conn, error) { return DialFrom(ctx, from, addr) },
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true}, // servers of a run sign their own certificates
	}}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	if p != "" {
		r.Header.Set("Authorization", "Bearer "+string(p))
	}
	reply, err := client.Do(r)
	if err != nil {
		return err
	}
	if reply.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", url, reply.Status)
	}
	_ = reply.Body.Close()
	return err
}
