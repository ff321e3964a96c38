// Package access holds what clients need to reach a running cluster: its TLS settings and a login. [Read] takes them
// from the environment variables of the registry's own command-line client, and from MUSTER_* variables.
//
// Certificates are read only at the start. There are no NATS contexts and no access keys of Alibaba Cloud. NATS_JWT and
// NATS_SEED are ignored: put both into a file for NATS_CREDS.
//
// In two cases muster uses TLS where the registry's own client uses plain text: with CONSUL_CACERT or another
// certificate and an address without a scheme, and with ETCDCTL_INSECURE_TRANSPORT=false and http://.
package access

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
)

// ErrDenied matches the errors that no retry can fix: the two sides disagree about TLS, a certificate or login is
// rejected, or the user lacks a permission.
var ErrDenied = errors.New("access denied")

// Access is how clients reach one cluster. The zero value is plain text without a login.
type Access struct {
	// TLS is nil for plain text. GRPC is the same for the gRPC ports of Nacos, which are configured separately.
	TLS, GRPC *tls.Config
	// HandshakeFirst is set if a NATS server expects the TLS handshake before it sends its greeting.
	HandshakeFirst bool

	Username, Password string
	// SASL makes ZooKeeper's clients log in with SASL DIGEST-MD5 instead of the digest scheme.
	SASL bool
	// Token is an ACL token of Consul, a token of NATS, or a bearer token for Eureka.
	Token string
	// Credentials and NKey are the paths of a NATS credentials file and of an NKey seed.
	Credentials, NKey string
	// Namespace and Partition apply to Consul Enterprise.
	Namespace, Partition string
	// Session supplies the tokens of a Nacos login. It may be nil.
	Session Session
	// API is the part of Nacos's API that the cluster offers to this login.
	API API

	// registry selects the variables. given holds the variables that were set.
	registry string
	given    [settings]variable
}

// Session is a login whose token expires.
type Session interface {
	// Token returns a valid token, and logs in if necessary.
	Token(ctx context.Context) (string, error)
	// Refused records that a node refused a token.
	Refused(token string) (retry bool)
}

// Format prints no field, so that no log line or error can show a secret by accident.
func (a Access) Format(f fmt.State, _ rune) { fmt.Fprint(f, "access.Access{…}") }

// HasLogin reports whether clients send any credentials besides a certificate.
func (a Access) HasLogin() bool { return a.Username+a.Token+a.Credentials+a.NKey != "" }

// Scheme returns "https" or "http".
func (a Access) Scheme() string {
	if a.TLS != nil {
		return "https"
	}
	return "http"
}

// Authorize adds the login to an HTTP request, in the form that the registry expects. etcd, NATS and ZooKeeper take no
// login over HTTP.
func (a Access) Authorize(request *http.Request) error {
	switch {
	case a.Session != nil:
		token, err := a.Session.Token(request.Context())
		if err != nil {
			return err
		}
		query := request.URL.Query()
		query.Set("accessToken", token)
		request.URL.RawQuery = query.Encode()
	case a.registry == consul:
		if a.Token != "" {
			request.Header.Set("X-Consul-Token", a.Token)
		}
		if a.Username != "" {
			request.SetBasicAuth(a.Username, a.Password)
		}
	case a.registry == eureka && a.Username != "":
		request.SetBasicAuth(a.Username, a.Password)
	case a.registry == eureka && a.Token != "":
		request.Header.Set("Authorization", "Bearer "+a.Token)
	}
	return nil
}

// Dial opens a connection.
type Dial = func(ctx context.Context, network, address string) (net.Conn, error)

// Over returns a Dial whose connections have completed a TLS handshake. It returns dial itself if config is nil.
func Over(config *tls.Config, dial Dial) Dial {
	if config == nil {
		return dial
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		plain, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		secure := tls.Client(plain, forHost(config, address))
		if err := secure.HandshakeContext(ctx); err != nil {
			plain.Close()
			return nil, fmt.Errorf("TLS handshake with %s: %w", address, err)
		}
		return secure, nil
	}
}

// forHost returns a copy of config that verifies the host of an address, unless config names a server.
func forHost(config *tls.Config, address string) *tls.Config {
	config = config.Clone()
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(address) // dialing reports an invalid address
	}
	return config
}
