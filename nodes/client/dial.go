package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/url"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
)

// namesOf returns the address to dial for a node's base URL, and the value of the header Host. As in net/http, both are
// in ASCII, and the header has no IPv6 zone.
func namesOf(base *url.URL) (address, host string) {
	name := base.Hostname()
	host = base.Host
	if strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII }) {
		if ascii, err := idna.Lookup.ToASCII(name); err == nil { // otherwise the dial reports the name
			host = strings.Replace(host, name, ascii, 1)
			name = ascii
		}
	}
	if _, zone, found := strings.Cut(name, "%"); found {
		host = strings.Replace(host, "%"+zone, "", 1)
	}
	port := "80"
	if base.Scheme == "https" {
		port = "443"
	}
	return net.JoinHostPort(name, cmp.Or(base.Port(), port)), host
}

// connect opens a connection to an address, with TLS if that is configured.
func (config *Config) connect(ctx context.Context, address string) (net.Conn, error) {
	plain, err := config.dial(ctx, address)
	if err != nil {
		return nil, err
	}
	if config.Dialed != nil {
		config.Dialed(address, plain)
	}
	if config.TLS == nil {
		return plain, nil
	}
	return handshake(ctx, plain, config.TLS, address)
}

// dial opens a plain connection.
func (config *Config) dial(ctx context.Context, address string) (net.Conn, error) {
	if config.ConnectTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, config.ConnectTimeout)
		defer cancel()
	}
	if config.Dial == nil {
		// The SDKs send no TCP keep-alives either: a dead connection shows when the next request times out.
		return (&net.Dialer{KeepAlive: -1}).DialContext(ctx, "tcp", address)
	}
	return config.Dial(ctx, "tcp", address)
}

// handshake starts TLS on a connection to an address. It closes the connection if that fails.
func handshake(ctx context.Context, plain net.Conn, config *tls.Config, address string) (net.Conn, error) {
	if config = config.Clone(); config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(address) // it has been dialed, so it is valid
	}
	secure := tls.Client(plain, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		plain.Close()
		return nil, fmt.Errorf("TLS handshake: %w", err)
	}
	return secure, nil
}
