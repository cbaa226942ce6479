package remedy

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

// certificateFile returns a file with a certificate that signs itself, and its key.
func certificateFile(t *testing.T) string {
	web := httptest.NewTLSServer(nil)
	web.Close()
	certificate := web.TLS.Certificates[0]
	key, err := x509.MarshalPKCS8PrivateKey(certificate.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "tls.pem")
	text := slices.Concat(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// The operator has only the rights that the manual names.
func TestScriptsWithTLSAndFewRights(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	file := certificateFile(t)
	start := func(flags string, lines ...string) (s *server, tlsPort string) {
		tlsPort = freePort()
		return newServer(t, flags, append(lines, "tls-port "+tlsPort, "tls-replication yes", "tls-auth-clients no",
			"tls-cert-file "+file, "tls-key-file "+file, "tls-ca-cert-file "+file)...), tlsPort
	}
	lines := []string{
		"requirepass secret", "masterauth secret", "repl-diskless-sync-delay 0", "user operator on >own +info +config +client +replicaof",
		"user sentinel on >watch allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info +client|setname +client|kill +script|kill",
	}
	old, oldPort := start("", lines...)
	old.send("SET token 4711")
	replica, _ := start("", append(lines, "replicaof 127.0.0.1 "+oldPort)...)
	until(t, "the replica follows", func() bool { return takes(t, old.Client, "joined", 1) })
	sentinel, sentinelPort := start("--sentinel", "sentinel monitor locks 127.0.0.1 "+oldPort+" 1", "sentinel auth-user locks sentinel", "sentinel auth-pass locks watch")
	g := &group{servers: []*server{old, replica}, sentinels: []*server{sentinel}}
	g.awaitSentinels(t)

	cli := cliProgram + " --tls --cacert " + file
	env := []string{"REDISCLI_AUTH=own", "REDIS_CLI=" + cli + " --user operator", "SENTINEL_CLI=" + cli, "REWRITE=1"}
	stop := g.writeEverywhere(t)
	old.shell("sh append-only.sh 127.0.0.1:"+oldPort, env...).succeeds()
	old.shell(fmt.Sprint("sh planned-failover.sh locks 127.0.0.1:", oldPort, " 127.0.0.1:", sentinelPort), env...).succeeds()
	if old.isMaster() || !replica.isMaster() {
		t.Error("the replica is not the only master")
	}
	expectKeys(t, replica, stop())
}
