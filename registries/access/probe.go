package access

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"
)

const (
	// probeTimeout limits a probe.
	probeTimeout = 5 * time.Second
	// alertTime is how long a server may take to reject a client's certificate. In TLS 1.3 it does so only after the
	// client has finished the handshake.
	alertTime = 500 * time.Millisecond
)

// Probe checks that a port agrees with config, which is a.TLS or a.GRPC. It sends no login. The error says what to
// change, and matches [ErrDenied]. A port that accepts no connection is not an error.
//
// For plain text it attempts a handshake, which the server may log as a malformed request. So call it only to explain a
// failure then.
func (a Access) Probe(ctx context.Context, config *tls.Config, address string) error {
	limited, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	plain, err := new(net.Dialer).DialContext(limited, "tcp", address)
	if err != nil {
		return ctx.Err()
	}
	defer plain.Close()
	defer context.AfterFunc(limited, func() { plain.Close() })()
	var problem string
	switch {
	case a.registry == nats && !a.HandshakeFirst:
		problem = a.probeAfterGreeting(plain, config, address)
	case config == nil:
		problem = a.probePlain(plain)
	default:
		problem = a.probeTLS(plain, config, address)
	}
	if problem == "" || ctx.Err() != nil {
		return ctx.Err()
	}
	return fmt.Errorf("%w: %s %s", ErrDenied, address, problem)
}

// probeAfterGreeting probes a NATS server, which announces TLS in plain text.
func (a Access) probeAfterGreeting(plain net.Conn, config *tls.Config, address string) (problem string) {
	greeting, err := bufio.NewReader(plain).ReadSlice('\n')
	required := strings.Contains(string(greeting), `"tls_required":true`)
	switch {
	case err != nil:
		return fmt.Sprintf("sent no NATS greeting; if it expects the TLS handshake first, set %s=true",
			a.name(handshakeFirst))
	case config == nil && required:
		return a.expectsTLS()
	case config == nil:
		return ""
	case !required && !strings.Contains(string(greeting), `"tls_available":true`):
		return "does not speak TLS; " + a.plainAdvice(config)
	}
	return a.probeTLS(plain, config, address)
}

// probePlain reports a server that answers a handshake.
func (a Access) probePlain(plain net.Conn) (problem string) {
	answered := false
	err := tls.Client(plain, &tls.Config{
		InsecureSkipVerify: true, NextProtos: []string{"h2", "http/1.1"},
		VerifyConnection: func(tls.ConnectionState) error {
			answered = true
			return errors.New("the probe is done")
		},
	}).Handshake()
	if answered || isAlert(err) {
		return a.expectsTLS()
	}
	return ""
}

func (a Access) expectsTLS() string {
	switch {
	case a.TLS != nil: // so this is a gRPC port
		return fmt.Sprintf("expects TLS; unset %s", a.name(grpcTLS))
	case a.registry == nacos:
		return fmt.Sprintf("expects TLS; start the addresses with https://, or set %s=true if only the gRPC ports "+
			"have TLS, and set %s if the certificate authority is private", a.name(grpcTLS), a.name(authority))
	}
	return fmt.Sprintf("expects TLS; start the addresses with https://, and set %s if the certificate authority is "+
		"private", a.name(authority))
}

// probeTLS reports a handshake that fails.
func (a Access) probeTLS(plain net.Conn, config *tls.Config, address string) (problem string) {
	own, asked := forHost(config, address), false
	own.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		asked = true
		if len(own.Certificates) == 0 {
			return new(tls.Certificate), nil
		}
		return &own.Certificates[0], nil
	}
	secure := tls.Client(plain, own)
	err := secure.Handshake()
	if err == nil && asked {
		_ = secure.SetReadDeadline(time.Now().Add(alertTime)) // otherwise the read ends with the probe
		if _, err = secure.Read(make([]byte, 1)); !isAlert(err) {
			err = nil
		}
	}
	_, wrongHost := errors.AsType[x509.HostnameError](err)
	_, unknown := errors.AsType[x509.UnknownAuthorityError](err)
	_, invalid := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case err == nil:
		return ""
	case wrongHost:
		return fmt.Sprintf("has a certificate for another name (%v); use that name in the address, or set %s",
			err, a.name(serverName))
	case unknown:
		return fmt.Sprintf("has a certificate from an unknown authority; set %s to the PEM file of the authority that "+
			"signed it", a.name(authority))
	case invalid:
		return fmt.Sprintf("has an invalid certificate: %v", err)
	case asked && len(own.Certificates) == 0:
		return fmt.Sprintf("requires a client certificate; set %s and %s", a.name(certificate), a.name(key))
	case asked:
		return fmt.Sprintf("rejected the client certificate in %s (%v)", a.name(certificate), err)
	case isAlert(err):
		return fmt.Sprintf("refused the TLS handshake (%v)", err)
	}
	return "does not answer a TLS handshake; " + a.plainAdvice(config)
}

// plainAdvice says how to turn off a TLS configuration.
func (a Access) plainAdvice(config *tls.Config) string {
	advice := "if it speaks plain text, "
	switch {
	case config == a.GRPC:
		return advice + "set " + a.name(grpcTLS) + "=false"
	case a.HandshakeFirst:
		return "if it sends its greeting first, unset " + a.name(handshakeFirst)
	case a.given[useTLS].name != "":
		advice += "unset " + a.name(useTLS) + " and "
	}
	return advice + "start the addresses with http://"
}

// isAlert reports whether the other side ended a connection with a TLS alert.
func isAlert(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "remote error"
}

// LoginAdvice says which variables to set or check after a cluster has denied a request.
func (a Access) LoginAdvice() string {
	if !a.HasLogin() {
		switch a.registry {
		case consul:
			return "set " + a.name(token)
		case nats:
			return "set NATS_USER and NATS_PASSWORD, NATS_TOKEN, NATS_CREDS or NATS_NKEY"
		case zookeeper:
			return fmt.Sprintf("set %s and %s, and %s=true for SASL", a.name(user), a.name(password), a.name(sasl))
		}
		return fmt.Sprintf("log in with --username, or set %s and %s", a.name(user), a.name(password))
	}
	var names []string
	for _, v := range a.given[user : nkey+1] {
		if v.name != "" {
			names = append(names, v.name)
		}
	}
	return fmt.Sprintf("check the login (%s) and its permissions", strings.Join(names, ", "))
}
