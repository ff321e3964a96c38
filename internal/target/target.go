// Package target checks a running cluster before muster sends it any load.
package target

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"muster/conformance"
	"muster/nodes/client/login"
	"muster/scenarios"
)

// timeout limits one request to a node.
const timeout = 5 * time.Second

// Reach checks that the nodes at some base URLs accept connections.
func Reach(ctx context.Context, urls []string) (conformance.Target, error) {
	var cluster conformance.Target
	for _, url := range urls {
		cluster.Nodes = append(cluster.Nodes, strings.TrimPrefix(url, "http://"))
	}
	return cluster, cluster.Reach(ctx)
}

// CheckLogin returns an error unless the Nacos nodes at some base URLs accept a login. For an empty login, they must
// accept anonymous requests.
func CheckLogin(ctx context.Context, urls []string, who scenarios.Login) error {
	if who.Name == "" {
		return checkAnonymous(ctx, urls[0])
	}
	session, err := login.New(login.Options{Nodes: urls, Name: who.Name, Password: who.Password, Timeout: timeout})
	if err == nil {
		_, err = session.Token(ctx)
	}
	return err
}

// checkAnonymous sends one query without a login. Nacos answers 403 if it needs one.
func checkAnonymous(ctx context.Context, node string) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet,
		node+"/nacos/v1/ns/instance/list?serviceName=muster-login", nil)
	if err != nil {
		return err
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("checking whether the cluster needs a login: %w", err)
	}
	answer.Body.Close()
	if answer.StatusCode == http.StatusForbidden || answer.StatusCode == http.StatusUnauthorized {
		return fmt.Errorf("%s answered %s; log in with --username", node, answer.Status)
	}
	return nil
}
