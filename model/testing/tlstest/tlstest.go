// Package tlstest makes certificates and TLS proxies for tests.
package tlstest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Identity is a certificate with its key.
type Identity struct {
	// Cert and Key are the paths of PEM files. Both is a file with the two.
	Cert, Key, Both string
	pair            tls.Certificate
}

// NewAuthority returns a certificate authority.
func NewAuthority(t testing.TB) Identity {
	return Identity{}.sign(t, &x509.Certificate{
		Subject: pkix.Name{CommonName: rand.Text()}, IsCA: true, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageCertSign, NotAfter: time.Now().Add(24 * time.Hour),
	})
}

// Issue returns an identity for clients and servers with a common name. It is valid for the given IP addresses and DNS
// names, until a time from now.
func (i Identity) Issue(t testing.TB, name string, valid time.Duration, hosts ...string) Identity {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(valid), KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	return i.sign(t, template)
}

// sign makes a certificate for a new key. The zero Identity makes it self-signed.
func (i Identity) sign(t testing.TB, template *x509.Certificate) Identity {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template.NotBefore = time.Now().Add(-24 * time.Hour)
	parent, signer := i.pair.Leaf, i.pair.PrivateKey
	if parent == nil {
		parent, signer = template, key
	}
	public, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	require.NoError(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	public = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: public})
	private = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})
	made := Identity{
		Cert: File(t, string(public)), Key: File(t, string(private)), Both: File(t, string(private)+string(public)),
	}
	made.pair, err = tls.X509KeyPair(public, private)
	require.NoError(t, err)
	return made
}

// File writes a temporary file, and returns its path.
func File(t testing.TB, content string) string {
	path := filepath.Join(t.TempDir(), "file.pem")
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// Server returns the configuration of a server with this identity, which requires a certificate from an authority.
func (i Identity) Server(authority Identity) *tls.Config {
	config := &tls.Config{
		Certificates: []tls.Certificate{i.pair}, ClientAuth: tls.RequireAndVerifyClientCert,
		ClientCAs: x509.NewCertPool(),
	}
	config.ClientCAs.AddCert(authority.pair.Leaf)
	return config
}

// Terminate accepts TLS at an address, and forwards the plain text to a backend, until the test ends.
func Terminate(t testing.TB, address string, config *tls.Config, backend string) {
	listener, err := tls.Listen("tcp", address, config)
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			front, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(front, backend)
		}
	}()
}

func forward(front net.Conn, backend string) {
	defer front.Close()
	back, err := net.Dial("tcp", backend)
	if err != nil {
		return
	}
	go func() {
		defer back.Close()
		_, _ = io.Copy(back, front) // either side may hang up
	}()
	_, _ = io.Copy(front, back)
}
