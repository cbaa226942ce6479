package service

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"lockchaos/internal/cluster/local/process"
)

// Certificate closes the ports that have no password. All servers of a run show it, and trust only it.
type Certificate struct {
	File   string      // has the certificate and its key, as PEM
	Client *tls.Config // for our own connections
}

// Certify reserves the port TLS of a node, and returns the certificate of the run. Call it from Service.New.
func (g *Group) Certify(n *Node) (_ *Certificate, err error) {
	if g.certificate == nil {
		if g.certificate, err = newCertificate(filepath.Join(g.Dir, "run.pem")); err != nil {
			return nil, fmt.Errorf("cannot make the certificate of the run: %w", err)
		}
	}
	n.TLS, err = process.ReservePort(0)
	return g.certificate, err
}

func newCertificate(file string) (*Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "lockchaos"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC), // a fault may set the clock of a server
		IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	public := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	client := &tls.Config{ServerName: "127.0.0.1", RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	client.RootCAs.AppendCertsFromPEM(public)
	both := append(public, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})...)
	return &Certificate{File: file, Client: client}, os.WriteFile(file, both, 0o600)
}
