package remote

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"

	"lockchaos/internal/cluster/ownredis"
)

// PasswordVariable is the environment variable from which redis-cli takes its password, and so does a Target.
const PasswordVariable = "REDISCLI_AUTH"

// Target is a plain server that a URL names. Neither its text nor its errors contain the password.
type Target struct {
	Plain
	// Insecure skips the check of the server's certificate.
	Insecure bool
	password string
	database int
}

var errURL = errors.New("expected redis://HOST:PORT, or rediss:// for TLS, optionally with USER:PASSWORD@ before the host and /DATABASE after it")

var (
	hostForm    = regexp.MustCompile(`^[A-Za-z0-9_.:%-]+$`)
	groupScheme = regexp.MustCompile(`sentinel|cluster`)
	// severalAddresses matches a second URL, or a second host after the login.
	severalAddresses = regexp.MustCompile(`(?:^|@)[\w.-]+(?::\d+)?(?:/\d*)?[,; ]+(?:\w+://|[\w.-]+(?::\d+)?(?:[,;/ ][^@]*)?$)`)
)

// ParseTarget reads a URL as go-redis does, but a password needs no escapes. files has the settings that a URL lacks.
func ParseTarget(text string, files Plain) (Target, error) {
	t := Target{Plain: files}
	scheme, rest, hasScheme := strings.Cut(strings.TrimSpace(text), "://")
	if !hasScheme {
		scheme, rest = "redis", scheme
	}
	switch strings.ToLower(scheme) {
	case "redis", "valkey":
	case "rediss", "valkeys":
		t.TLS = true
	default:
		if kind := groupScheme.FindString(strings.ToLower(scheme)); kind != "" {
			return t, fmt.Errorf("expected the address of one server, and not of a group.%s", ownredis.Instead(kind))
		}
		return t, errURL
	}
	if severalAddresses.MatchString(rest) {
		return t, fmt.Errorf("expected one address, and not a list.%s", ownredis.Instead("redlock"))
	}
	if at := strings.LastIndexByte(rest, '@'); at >= 0 { // a password may contain any character
		t.readLogin(rest[:at])
		rest = rest[at+1:]
	}
	address, options, _ := strings.Cut(rest, "?")
	if err := t.readAddress(address); err != nil {
		return t, err
	}
	if err := t.readOptions(options); err != nil {
		return t, err
	}
	err := t.findPassword()
	return t, err
}

// readLogin reads USER:PASSWORD. A single word is the user.
func (t *Target) readLogin(login string) {
	unescaped := func(text string) string {
		plain, _ := url.PathUnescape(text) // a stray % stands for itself
		return cmp.Or(plain, text)
	}
	user, password, _ := strings.Cut(login, ":")
	t.User, t.password = unescaped(user), unescaped(password)
}

func (t *Target) readAddress(text string) (err error) {
	address, database, _ := strings.Cut(text, "/")
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		host, port = strings.Trim(address, "[]"), "6379"
	}
	t.Server = net.JoinHostPort(host, port)
	isName := !strings.Contains(host, ":") || net.ParseIP(host) != nil
	if !hostForm.MatchString(host) || !isName || CheckAddress(t.Server) != nil {
		return errURL
	}
	if t.database, err = strconv.Atoi(cmp.Or(database, "0")); err != nil || t.database < 0 {
		return errURL
	}
	return nil
}

// readOptions does not quote an option, which may be a password.
func (t *Target) readOptions(text string) error {
	for option := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '&' }) {
		name, value, _ := strings.Cut(option, "=")
		number, err := strconv.Atoi(value)
		switch {
		case name == "db" && err == nil && number >= 0:
			t.database = number
		case option == "skip_verify=true":
			t.Insecure = true
		default:
			return errors.New("the URL has other options than db=NUMBER and skip_verify=true: remove them. For TLS, use rediss://, with --cacert, --sni or --insecure")
		}
	}
	return nil
}

func (t *Target) findPassword() error {
	if t.password == "" && t.PasswordFile == "" && os.Getenv(PasswordVariable) != "" {
		t.PasswordEnv = PasswordVariable
	}
	switch {
	case t.password != "" && t.PasswordFile != "":
		return errors.New("the URL has a password, and so has --password-file. For a user alone, write USER@HOST")
	case t.User != "" && t.password+t.PasswordFile+t.PasswordEnv == "":
		return fmt.Errorf("the user in the URL needs a password: set %s, or use --password-file. For a password alone, write :PASSWORD@HOST", PasswordVariable)
	case !t.TLS && (t.CA+t.Cert+t.Key+t.ServerName != "" || t.Insecure):
		return errors.New("--cacert, --cert, --key, --sni and --insecure need --tls, or a URL with rediss://")
	case (t.Cert == "") != (t.Key == ""):
		return errors.New("use --cert and --key together")
	}
	return nil
}

// String returns the URL without its password.
func (t Target) String() string {
	u := url.URL{Scheme: "redis", Host: t.Server}
	if t.TLS {
		u.Scheme = "rediss"
	}
	if t.User != "" {
		u.User = url.UserPassword(t.User, "")
	}
	if t.database > 0 {
		u.Path = fmt.Sprint("/", t.database)
	}
	return u.String()
}

func (t Target) dialer() (*dialer, error) {
	d, err := t.Plain.dialer()
	if err != nil {
		return nil, err
	}
	d.database = t.database
	if t.password != "" {
		d.password.Store(&t.password)
	}
	if t.Insecure {
		d.tls.InsecureSkipVerify = true
	}
	return d, nil
}

// forget also removes a password that the URL has replaced, because child processes would inherit it.
func (Target) forget() { Plain{PasswordEnv: PasswordVariable}.forget() }
