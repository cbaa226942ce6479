package remote

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"lockchaos/internal/input"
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
		if err != nil {
			return "", fmt.Errorf("password_file: %w", err)
		}
		s := strings.TrimSuffix(strings.TrimSuffix(string(input.UTF8(b)), "\n"), "\r")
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
	addr     string
	greeting [][]string // the first commands, such as AUTH
	tls      *tls.Config
}

func (p Plain) dialer() (*dialer, error) {
	password, err := p.secret()
	if err != nil {
		return nil, err
	}
	return p.dialerWith(password)
}

func (p Plain) dialerWith(password string) (d *dialer, err error) {
	d = &dialer{addr: p.Server}
	switch {
	case p.User != "":
		d.greeting = [][]string{{"AUTH", p.User, password}}
	case password != "":
		d.greeting = [][]string{{"AUTH", password}}
	}
	if p.TLS {
		d.tls, err = p.tlsConfig()
	}
	return d, err
}

func (p Plain) tlsConfig() (*tls.Config, error) {
	c := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: p.ServerName}
	if c.ServerName == "" {
		c.ServerName, _, _ = net.SplitHostPort(p.Server) // the address was checked before
	}
	if p.CA != "" {
		pem, err := input.Certificate.ReadFile(p.CA)
		if err != nil {
			return nil, fmt.Errorf("ca: %w", err)
		}
		c.RootCAs = x509.NewCertPool()
		if !c.RootCAs.AppendCertsFromPEM(input.Text(pem)) {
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
	cert, err := input.Certificate.ReadFile(p.Cert)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := input.Certificate.ReadFile(p.Key)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(input.Text(cert), input.Text(key))
}

// Dial opens a connection that is logged in.
func (d *dialer) Dial(ctx context.Context) (net.Conn, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", d.addr)
	if err != nil {
		return nil, err
	}
	ready, err := d.ready(ctx, conn)
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return ready, nil
}

func (d *dialer) ready(ctx context.Context, conn net.Conn) (net.Conn, error) {
	if d.tls != nil {
		c := tls.Client(conn, d.tls)
		if err := c.HandshakeContext(ctx); err != nil {
			return nil, fmt.Errorf("TLS with %s: %w", d.addr, err)
		}
		conn = c
	}
	if d.greeting == nil {
		return conn, nil
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	var err error
	for i := 0; i < len(d.greeting) && err == nil; i++ {
		err = greet(conn, d.greeting[i])
	}
	if !stop() { // ctx has ended, and may have set the deadline after the login
		err = errors.Join(err, ctx.Err())
	}
	if err != nil {
		return nil, fmt.Errorf("log in at %s: %w", d.addr, err)
	}
	return conn, nil
}

// greet sends a command whose reply must be OK. It reads single bytes, because data after the reply belongs to the caller.
func greet(conn net.Conn, command []string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "*%d\r\n", len(command))
	for _, w := range command {
		fmt.Fprintf(&b, "$%d\r\n%s\r\n", len(w), w)
	}
	if _, err := io.WriteString(conn, b.String()); err != nil {
		return err
	}
	const longest = 1024
	var line []byte
	for one := make([]byte, 1); len(line) < longest; {
		if _, err := io.ReadFull(conn, one); err != nil {
			return err
		}
		if line = append(line, one[0]); one[0] == '\n' {
			break
		}
	}
	if text := strings.TrimSpace(string(line)); text != "+OK" {
		if command[0] == "AUTH" { // a server that lacks the command repeats its arguments
			text = strings.ReplaceAll(text, command[len(command)-1], "…")
			text, _, _ = strings.Cut(text, ", with args")
		}
		return errors.New(strings.TrimPrefix(text, "-"))
	}
	return nil
}
