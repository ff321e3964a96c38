// Package target protects a running cluster that muster did not start. It checks the cluster before any load, confines
// a run to namespaces of its own, and removes what the run has written.
package target

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"muster/nodes/client/login"
	"muster/registries/access"
)

// Reach checks that the nodes at some base URLs accept connections.
func Reach(ctx context.Context, urls []string) error {
	dialer := net.Dialer{Timeout: requestTimeout}
	for _, url := range urls {
		connection, err := dialer.DialContext(ctx, "tcp", hostOf(url))
		if err != nil {
			return fmt.Errorf("cannot reach node %s; give the ip:port of a running node: %w", hostOf(url), err)
		}
		connection.Close()
	}
	return nil
}

// hostOf returns the "host:port" of a base URL.
func hostOf(url string) string {
	_, host, _ := strings.Cut(url, "://")
	return host
}

// logIn returns the access with a session at the Nacos nodes at some base URLs, if it has a login.
func logIn(ctx context.Context, urls []string, a access.Access) (access.Access, error) {
	if a.Username == "" {
		return a, nil
	}
	session, err := login.New(login.Options{
		Nodes: urls, Name: a.Username, Password: a.Password, Timeout: requestTimeout, TLS: a.TLS,
	})
	if err == nil {
		_, err = session.Token(ctx)
	}
	if err != nil {
		return a, errors.New(a.Redactor()(err.Error()))
	}
	a.Session = session
	return a, nil
}
