package conformance

import (
	"context"
	"fmt"
	"net"
	"time"

	"muster/nodes/client/login"
	"muster/nodes/golden"
	"muster/nodes/golden/replay"
	"muster/scenarios"
)

const (
	// reachTime is how long a node of a target may take to accept a connection or a login.
	reachTime = 5 * time.Second
	// targetPlays is how often a case is played at most.
	targetPlays = 2
	// targetSideBySide is how many cases are played at once. They wait most of the time.
	targetSideBySide = 24
)

// Target is a cluster that runs, whoever's its nodes are.
type Target struct {
	// Nodes are their HTTP addresses, "ip:port", by which they know each other, too; SDKs' ports are 1000 above.
	Nodes []string
	// Login is whom requests come from that show nothing themselves; the zero value: nobody.
	Login scenarios.Login
}

// Reach sees whether all nodes take connections.
func (t Target) Reach(ctx context.Context) error {
	dialer := net.Dialer{Timeout: reachTime}
	for _, node := range t.Nodes {
		connection, err := dialer.DialContext(ctx, "tcp", node)
		if err != nil {
			return fmt.Errorf("node %s cannot be reached; want the address of one that runs, ip:port: %w", node, err)
		}
		connection.Close()
	}
	return nil
}

// Play plays files of recordings, or of them only the cases in whose name, file/case, a text is. It calls done with
// each result as soon as it is there, and returns all in the files' order.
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
		Nodes: urls, Name: t.Login.Name, Password: t.Login.Password, Timeout: reachTime,
	})
	if err != nil {
		return nil, err
	}
	player.LogIn(session)
	return player.PlayAll(ctx, replay.Order{
		Files: files, Only: only, SideBySide: targetSideBySide, Plays: targetPlays, Done: done,
	})
}
