// Package web has what the smoke tests that use HTTP or TLS share.
package web

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"programs/internal/smoke"
)

// Describe takes the results of a request, and returns the status and the body. A long body is abridged to its digest.
func Describe(response *http.Response, err error) string {
	smoke.Check(err)
	defer response.Body.Close()
	body := smoke.Must(io.ReadAll(response.Body))
	text := strings.TrimSpace(string(body))
	if len(body) > 200 {
		text = smoke.Digest(body)
	}
	return fmt.Sprintf("%s %d %q", response.Proto, response.StatusCode, text)
}

// TLS returns the configurations of a server on 127.0.0.1 with a new certificate, and of a client that trusts it.
func TLS(protocols ...string) (server, client *tls.Config) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	smoke.Check(err)
	template := &x509.Certificate{
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore:   time.Now().Add(-time.Hour),
		NotAfter:    time.Now().Add(time.Hour),
	}
	encoded := smoke.Must(x509.CreateCertificate(rand.Reader, template, template, public, private))
	roots := x509.NewCertPool()
	roots.AddCert(smoke.Must(x509.ParseCertificate(encoded)))
	certificate := tls.Certificate{Certificate: [][]byte{encoded}, PrivateKey: private}
	return &tls.Config{Certificates: []tls.Certificate{certificate}, NextProtos: protocols},
		&tls.Config{RootCAs: roots, NextProtos: protocols}
}
