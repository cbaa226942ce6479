package remote

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/text/input"
)

// secret returns the password. It does not unset the environment variable: forget does that.
func (p Plain) secret() (string, error) {
	switch {
	case p.PasswordEnv != "":
		s, ok := os.LookupEnv(p.PasswordEnv)
		if !ok || s == "" {
			return "", fmt.Errorf("password_env: the environment variable %s is not set", p.PasswordEnv)
		}
		return s, nil
	case p.PasswordFile != "":
		b, err := input.Secret.ReadFile(p.PasswordFile)
		if err == nil {
			b, err = input.UTF8(b, p.PasswordFile)
		}
		if err != nil {
			return "", fmt.Errorf("password_file: %w", err)
		}
		s := strings.TrimRight(string(b), "\r\n") // a space may be a part of the password
		if s == "" {
			return "", fmt.Errorf("password_file %s: the file is empty", p.PasswordFile)
		}
		return s, nil
	}
	return "", nil
}

// forget removes the password from the environment, because child processes would inherit it.
func (p Plain) forget() {
	if p.PasswordEnv != "" {
		_ = os.Unsetenv(p.PasswordEnv) // Unsetenv fails only for invalid names
	}
}

// dialer connects and logs in, so that users of the connection need no secret.
type dialer struct {
	Plain
	tls      *tls.Config
	database int
	password atomic.Pointer[string]
}

func (p Plain) dialer() (*dialer, error) {
	password, err := p.secret()
	if err != nil {
		return nil, err
	}
	d := &dialer{Plain: p}
	d.password.Store(&password)
	if p.TLS {
		d.tls, err = p.tlsConfig()
	}
	return d, err
}

// currentPassword reads the file again, because a token may last only minutes. A pipe can be read only once, and a file
// may be empty while it is rewritten. The last password then stays.
func (d *dialer) currentPassword() string {
	if file, err := os.Stat(d.PasswordFile); err == nil && file.Mode().IsRegular() {
		if password, err := d.secret(); err == nil {
			d.password.Store(&password)
		}
	}
	return *d.password.Load()
}

func (p Plain) tlsConfig() (*tls.Config, error) {
	c := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: p.ServerName}
	if c.ServerName == "" {
		c.ServerName, _, _ = net.SplitHostPort(p.Server) // the address was checked before
	}
	if p.CA != "" {
		pem, err := input.Certificate.ReadText(p.CA)
		if err != nil {
			return nil, fmt.Errorf("ca: %w", err)
		}
		c.RootCAs = x509.NewCertPool()
		if !c.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("ca %s: no certificate in it", p.CA)
		}
	}
	if p.Cert != "" {
		pair, err := p.keyPair()
		if err != nil {
			return nil, fmt.Errorf("cert %s: %w", p.Cert, err)
		}
		c.Certificates = []tls.Certificate{pair}
	}
	return c, nil
}

func (p Plain) keyPair() (tls.Certificate, error) {
	cert, err := input.Certificate.ReadText(p.Cert)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := input.Certificate.ReadText(p.Key)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}

// Dial opens a connection that is logged in.
func (d *dialer) Dial(ctx context.Context) (net.Conn, error) {
	conn, err := d.connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := until(ctx, conn, func() error { return d.logIn(conn) }); err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("log in at %s: %w", d.Server, err)
	}
	return conn, nil
}

// errTLS is wrapped by the error of a failed handshake.
var errTLS = errors.New("TLS")

// connect sends no keepalives, because they would end a silent connection on which a client waits for ever.
func (d *dialer) connect(ctx context.Context) (net.Conn, error) {
	conn, err := (&net.Dialer{KeepAlive: -1}).DialContext(ctx, "tcp", d.Server)
	if err != nil || d.tls == nil {
		return conn, err
	}
	secure := tls.Client(conn, d.tls)
	if err := secure.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("%w with %s: %w", errTLS, d.Server, err)
	}
	return secure, nil
}

// logIn has no time limit. A refusal is a resp.Error without the password.
func (d *dialer) logIn(conn net.Conn) (err error) {
	password := d.currentPassword()
	switch {
	case d.User != "":
		_, err = resp.Exchange(conn, "AUTH", d.User, password)
	case password != "":
		_, err = resp.Exchange(conn, "AUTH", password)
	}
	if refusal, isRefused := errors.AsType[resp.Error](err); isRefused { // a server that lacks AUTH repeats its arguments
		text, _, _ := strings.Cut(string(refusal), ", with args")
		code, words, _ := strings.Cut(text, " ")
		return resp.Error(code + " " + strings.ReplaceAll(words, password, "…"))
	}
	if err == nil && d.database > 0 {
		_, err = resp.Exchange(conn, "SELECT", strconv.Itoa(d.database))
	}
	return err
}

// refusesLogin also knows the words of Redis 5, which has no code for a wrong password.
func refusesLogin(err error) bool { return hasPrefix(err, "WRONGPASS", "NOAUTH", "invalid password") }

// until calls talk, and breaks the connection when ctx ends.
func until(ctx context.Context, conn net.Conn, talk func() error) error {
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	err := talk()
	if !stop() && err == nil { // the deadline may have come after the last reply
		return ctx.Err()
	}
	return err
}

// ping sends PING over a new connection.
func (d *dialer) ping(ctx context.Context) error {
	conn, err := d.Dial(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	return until(ctx, conn, func() error {
		_, err := resp.Exchange(conn, "PING")
		return err
	})
}
