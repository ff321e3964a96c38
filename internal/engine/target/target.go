// Package target checks a running cluster before muster sends it any load.
package target

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"muster/nodes/client/login"
	"muster/registries/access"
	"muster/scenarios"
)

// timeout limits one request to a node.
const timeout = 5 * time.Second

// Reach checks that the nodes at some base URLs accept connections.
func Reach(ctx context.Context, urls []string) error {
	dialer := net.Dialer{Timeout: timeout}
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

// CheckLogin returns an error unless the Nacos nodes at some base URLs accept a login. For an empty login, they must
// accept anonymous requests.
func CheckLogin(ctx context.Context, urls []string, who scenarios.Login) error {
	_, err := logIn(ctx, urls, access.Access{Username: who.Name, Password: who.Password})
	return err
}

// logIn is like CheckLogin, and returns the access with its session.
func logIn(ctx context.Context, urls []string, a access.Access) (access.Access, error) {
	if a.Username == "" {
		return a, checkAnonymous(ctx, urls[0], a)
	}
	session, err := login.New(login.Options{
		Nodes: urls, Name: a.Username, Password: a.Password, Timeout: timeout, TLS: a.TLS,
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

// checkAnonymous sends one query without a login. Nacos answers 403 if it needs one.
func checkAnonymous(ctx context.Context, node string, a access.Access) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet,
		node+"/nacos/v1/ns/instance/list?serviceName=muster-login", nil)
	if err != nil {
		return err
	}
	answer, err := (&http.Transport{TLSClientConfig: a.TLS, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return fmt.Errorf("checking whether the cluster needs a login: %w", err)
	}
	answer.Body.Close()
	if answer.StatusCode == http.StatusForbidden || answer.StatusCode == http.StatusUnauthorized {
		return fmt.Errorf("%s answered %s; log in with --username", node, answer.Status)
	}
	return nil
}
