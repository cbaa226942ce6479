package remote

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lockchaos/internal/text/yamlfile"
)

// Plain describes a server that this program did not start. It has an address, but no agent. It
// names the source of the password, and never contains the password.
type Plain struct {
	// Server is host:port.
	Server string `yaml:"server,omitempty"`
	// User is the name of a user in Redis's ACL. If User is empty, the login is for Redis's user
	// "default".
	User         string `yaml:"user,omitempty"`
	PasswordEnv  string `yaml:"password_env,omitempty"`  // the name of an environment variable with the password
	PasswordFile string `yaml:"password_file,omitempty"` // or the path of a file with the password; a final line end is ignored
	// TLS encrypts the connections. CA is a file of certificates that replace those of the system.
	// Cert and Key identify the client. ServerName is the name in the server's certificate, if it
	// differs from the host in the address.
	TLS        bool   `yaml:"tls,omitempty"`
	CA         string `yaml:"ca,omitempty"`
	Cert       string `yaml:"cert,omitempty"`
	Key        string `yaml:"key,omitempty"`
	ServerName string `yaml:"server_name,omitempty"`
}

// plainRoles are the roles that a plain server can have. A plain server only stores keys. It does
// not talk to other nodes.
var plainRoles = []string{RoleLock, RoleResource, RoleTokens}

var variableForm = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// check returns the first error: the YAML key with the wrong value, and a message.
func (p Plain) check(roles []string) (key, message string) {
	for i, r := range roles {
		if !slices.Contains(plainRoles, r) {
			return fmt.Sprintf("roles[%d]", i), fmt.Sprintf("the role %q needs an agent; a plain server can only have the roles %s", r, strings.Join(plainRoles, ", "))
		}
	}
	if err := CheckAddress(p.Server); err != nil {
		return "server", err.Error()
	}
	switch {
	case p.PasswordEnv != "" && p.PasswordFile != "":
		return "password_file", "use password_env or password_file, not both"
	case p.PasswordEnv != "" && !variableForm.MatchString(p.PasswordEnv): // the message must not quote the value, which might be the password itself
		return "password_env", "expected the name of an environment variable: letters, digits and _"
	case p.User != "" && p.PasswordEnv == "" && p.PasswordFile == "":
		return "user", fmt.Sprintf("the user %q needs a password: add password_env or password_file", p.User)
	case !p.TLS && p.CA+p.Cert+p.Key+p.ServerName != "":
		return "server", "ca, cert, key and server_name need tls: true"
	case (p.Cert == "") != (p.Key == ""):
		return "tls", "cert and key are only valid together"
	}
	return "", ""
}

// A cluster file with a secret is refused before it is read as YAML, because YAML errors show the
// lines around them.
var (
	passwordKey = regexp.MustCompile(`(?i)(^|[\s{,"'-])(password|requirepass|auth|secret)["']?\s*:`)
	comment     = regexp.MustCompile(`(^|\s)#.*`)
	addressUser = regexp.MustCompile(`://|:[^\s"']*@`)
)

func checkSecrets(path string) error {
	source, err := yamlfile.Read(path)
	if err != nil {
		return err
	}
	if source, err = yamlfile.Content(source, path); err != nil {
		return err
	}
	for i, line := range strings.Split(string(source), "\n") {
		n, text := i+1, comment.ReplaceAllString(line, "")
		switch {
		case passwordKey.MatchString(text):
			return &yamlfile.Error{File: path, Line: n, Message: "a cluster file must not contain a secret: name an environment variable (password_env) or a file (password_file)"}
		case addressUser.MatchString(text):
			return &yamlfile.Error{File: path, Line: n, Message: "an address must be host:port only: use the keys user, and password_env or password_file"}
		}
	}
	return nil
}
