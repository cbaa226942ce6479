// Package secret handles the token that clients must send.
package secret

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"

	"lockchaos/internal/text/input"
)

// Variable is the environment variable for the token. It is used if no file is given.
const Variable = "LOCKCHAOS_TOKEN"

// minLength is the minimum length of a token, so that it cannot be guessed.
const minLength = 16

// Token is a secret that several programs share. Printing it does not reveal the secret.
type Token struct{ secret string }

// String and GoString keep the token out of logs.
func (Token) String() string   { return "(token)" }
func (Token) GoString() string { return "(token)" }

// Absent reports whether there is no token.
func (t Token) Absent() bool { return t.secret == "" }

// Read reads the token from a file, or from the environment if file is "". It returns an
// absent token if neither is set. Surrounding white space is ignored. Read removes the
// variable from the environment, so that child processes do not get it.
func Read(file string) (Token, error) {
	from, secret := "the environment variable "+Variable, os.Getenv(Variable)
	if err := os.Unsetenv(Variable); err != nil {
		return Token{}, err
	}
	if file != "" {
		b, err := input.Secret.ReadText(file)
		if err != nil {
			return Token{}, fmt.Errorf("cannot read the token: %w", err)
		}
		from, secret = file, string(b)
	} else if secret == "" {
		return Token{}, nil
	}
	secret = strings.TrimSpace(secret)
	if len(secret) < minLength {
		return Token{}, fmt.Errorf("the token in %s has %d characters, expected %d or more: head -c 32 /dev/urandom | base64 makes one",
			from, len(secret), minLength)
	}
	if strings.ContainsFunc(secret, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return Token{}, fmt.Errorf("the token in %s: expected one line of ASCII characters without spaces", from)
	}
	return Token{secret}, nil
}

// New returns a token with the given text.
func New(text string) Token { return Token{text} }

// Set adds the token to the headers of a request.
func (t Token) Set(h http.Header) {
	if !t.Absent() {
		h.Set("Authorization", "Bearer "+t.secret)
	}
}

// Admits reports whether a request has the right token, as a bearer token or as the password
// of basic authentication. The comparison takes constant time.
func (t Token) Admits(r *http.Request) bool {
	if t.Absent() {
		return true
	}
	given, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !ok {
		_, given, ok = r.BasicAuth()
	}
	a, b := sha256.Sum256([]byte(given)), sha256.Sum256([]byte(t.secret))
	return ok && subtle.ConstantTimeCompare(a[:], b[:]) == 1
}

// ErrNone means that an address is open to other machines but there is no token.
var ErrNone = errors.New("no token: name a file with --token-file, or set " + Variable)

// MayListen returns an error if there is no token and other machines can reach addr.
func (t Token) MayListen(addr string) error {
	if !t.Absent() {
		return nil
	}
	if here, err := Loopback(addr); here || err != nil {
		return err
	}
	return fmt.Errorf("%s can be reached from other machines, and there is %w", addr, ErrNone)
}

// Loopback reports whether only this machine can reach an address.
func Loopback(addr string) (bool, error) {
	name, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false, fmt.Errorf("address %q: %w", addr, err)
	}
	ip := net.ParseIP(name)
	return name == "localhost" || ip != nil && ip.IsLoopback(), nil
}
