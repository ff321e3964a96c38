package conformance

import (
	"context"
	"strings"
	"time"

	"muster/model/api"
	"muster/nodes/client/login"
	"muster/nodes/golden"
	"muster/nodes/golden/replay"
	"muster/scenarios"
)

const (
	// loginTime is how long a node of a target may take to accept a login.
	loginTime = 5 * time.Second
	// targetAttempts is the maximum number of attempts per case.
	targetAttempts = 2
	// targetConcurrency is how many cases are replayed at once. They wait most of the time.
	targetConcurrency = 24
)

// Target is a running cluster of any implementation.
type Target struct {
	// Nodes are the members' announced HTTP addresses, "ip:port". Their gRPC ports are 1000 higher.
	Nodes []string
	// Login authenticates requests that have no credentials of their own. The zero value adds none.
	Login scenarios.Login
	// Removed is as in replay.Order. It may be nil.
	Removed func(method, path string) string
	// Sends is as in replay.Player. It may be nil.
	Sends func(run string, step api.Step)
}

// Changes says what the recordings of a profile, such as "nacos2", change in a disposable cluster.
func (t Target) Changes(profile string) string {
	lines := []string{
		"the replay changes " + strings.Join(t.Nodes, ", ") + " and does not restore it, as --disposable allows.",
		"Its cases write and delete instances and services, also in the public namespace.",
		"Some change namespaces, switches and log levels, or call the routes that manage the members and Raft.",
	}
	if profile == "auth" {
		lines = append(lines, "Others change users, roles and permissions.")
	}
	return strings.Join(lines, "\n  ")
}

// Play replays the cases of files whose name, file/case, contains only. It calls done with each result, and returns all
// results in file order.
func (t Target) Play(
	ctx context.Context, files []string, only string, done func(golden.Result),
) ([]golden.Result, error) {
	player, err := replay.NewPlayer(t.Nodes)
	if err != nil {
		return nil, err
	}
	var urls []string
	for _, node := range t.Nodes {
		urls = append(urls, "http://"+node)
	}
	session, err := login.New(login.Options{
		Nodes: urls, Name: t.Login.Name, Password: t.Login.Password, Timeout: loginTime,
	})
	if err != nil {
		return nil, err
	}
	player.LogIn(session)
	player.Sends = t.Sends
	return player.PlayAll(ctx, replay.Order{
		Files: files, Only: only, SideBySide: targetConcurrency, Plays: targetAttempts, Done: done, Removed: t.Removed,
	})
}
