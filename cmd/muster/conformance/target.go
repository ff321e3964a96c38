package conformance

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/conformance"
	"muster/internal/runner/target"
	"muster/model/api"
	"muster/nodes/client"
	"muster/nodes/client/connected"
	"muster/nodes/client/login"
	"muster/nodes/golden"
	"muster/registries/access"
	"muster/registries/nacos"
	"muster/scenarios"
)

// requestTimeout limits each request to a target that is no part of a case.
const requestTimeout = 5 * time.Second

// recordedAdministrator is the login that the cases with accounts require of a cluster.
var recordedAdministrator = scenarios.Login{Name: "nacos", Password: "nacos"}

// replayTarget replays a profile's cases against a running cluster. Unless that is disposable, it then removes what
// they have written, and left says what it could not remove.
func (c Check) replayTarget(ctx context.Context, profile string) (results []golden.Result, left, err error) {
	urls := c.system.Target
	cluster := conformance.Target{Login: c.Login}
	for _, url := range urls {
		node, plain := strings.CutPrefix(url, "http://")
		if !plain {
			return nil, nil, errors.New("the recordings are replayed in plain text; give the nodes' ports without TLS")
		}
		cluster.Nodes = append(cluster.Nodes, node)
	}
	own, err := c.contact(ctx, cluster, profile)
	if err != nil {
		return nil, nil, err
	}
	var remains conformance.Remains
	if c.IsDisposable {
		fmt.Fprintln(c.Stderr, "muster: warning: "+cluster.Changes(profile))
	} else {
		cluster.Sends = remains.Note
	}
	cluster.Removed = target.NacosAPI{URLs: urls}.Removed(ctx)
	done := &counter{out: c.Stderr}
	results, err = cluster.Play(ctx, golden.Files(profile), c.Only, func(r golden.Result) {
		if r.Needs == "" {
			done.add(1)
		}
	})
	if !c.IsDisposable {
		if left = remains.Remove(context.WithoutCancel(ctx), own); left == nil {
			fmt.Fprintln(c.Stderr, "cleaned up the replay's services and namespaces")
		}
	}
	return results, left, err
}

// contact checks that the selected cases may be sent to a cluster. It returns how muster sends its own requests.
func (c Check) contact(ctx context.Context, cluster conformance.Target, profile string) (own client.Config, _ error) {
	urls, who := c.system.Target, c.Login
	if who.Name == "" && profile == "auth" {
		who = recordedAdministrator
	}
	err := target.Reach(ctx, urls)
	if err == nil && !c.IsDisposable {
		err = refuseChanges(profile, c.Only)
	}
	if err != nil {
		return own, err
	}
	contacted, err := target.Cluster{
		URLs: urls, Access: access.Access{Username: who.Name, Password: who.Password},
	}.Contact(ctx)
	if err != nil {
		return own, err
	}
	a := contacted.Access
	if !c.IsDisposable && !a.API.Administers() {
		return own, errors.New("without the admin API, muster cannot remove the cases' services; " +
			"give an administrator's --username, or add --disposable if they may stay")
	}
	_, version := target.Version(ctx, nacos.Registry{}.Facts(), urls, a)
	fmt.Fprintln(c.Stderr, version)
	session, _ := a.Session.(*login.Session) // nil without a login
	own = client.Config{Nodes: urls, Timeout: requestTimeout, Session: session, OnlyV3: a.API.IsV3()}
	connects, err := firstCase(profile, c.Only, func(s api.Step) bool { return s.Open != nil })
	if err != nil || connects == "" {
		return own, err
	}
	fmt.Fprintln(c.Stderr, target.DescribeGRPC(urls))
	speaksGRPC := func(url string) bool { return target.NacosAPI{URLs: []string{url}}.CheckGRPC(ctx) == nil }
	if !slices.ContainsFunc(urls, speaksGRPC) { // these cases can write nothing, and count as differences
		return own, nil
	}
	named, err := client.New(own)
	if err != nil {
		return own, err
	}
	defer named.HangUp()
	ports := connected.Options{Servers: cluster.Nodes, Timeout: requestTimeout, Session: session}
	for node, answer := range connected.Confirm(ctx, named, ports) {
		if answer.Err != nil {
			problem := target.Unconfirmed(urls[node], a.Redactor()(answer.Err.Error()))
			return own, fmt.Errorf("%w, or leave out cases such as %s with --only", problem, connects)
		}
	}
	return own, nil
}
