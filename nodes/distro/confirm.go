package distro

import (
	"context"
	"time"

	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// confirmPatience is how long ConfirmSilence waits for the peers.
const confirmPatience = time.Second

// ClientCopiesRequest asks a peer for its copies of some clients. Older nodes refuse it.
type ClientCopiesRequest struct {
	ClientIDs []string `json:"clientIds"`
}

// ClientCopiesResponse is the response to a ClientCopiesRequest.
type ClientCopiesResponse struct {
	rpc.Result
	Copies []registry.ClientData `json:"copies,omitempty"`
}

func (d *Distro) answerCopies(_ context.Context, r *ClientCopiesRequest) (ClientCopiesResponse, error) {
	return ClientCopiesResponse{Result: rpc.OK(), Copies: d.offer(r.ClientIDs)}, nil
}

// ConfirmSilence asks the peers that are UP for later heartbeats of some clients, and adopts them. A peer takes a
// heartbeat that it cannot forward, and its sync may then wait for seconds on the same broken link. ConfirmSilence
// reports whether all these peers have answered.
func (d *Distro) ConfirmSilence(clientIDs []string) bool {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	// A deadline would make the pool doubt the connection, which Raft shares.
	timer := time.AfterFunc(confirmPatience, cancel)
	defer timer.Stop()
	targets := d.targets()
	answered := make(chan bool, len(targets))
	for _, t := range targets {
		go func() { answered <- !t.up() || t.adoptCopies(ctx, clientIDs) }()
	}
	allAnswered := true
	for range targets {
		allAnswered = <-answered && allAnswered
	}
	return allAnswered
}

// adoptCopies asks the peer in as many messages as needed, and reports whether it has answered all.
func (t *target) adoptCopies(ctx context.Context, clientIDs []string) bool {
	for len(clientIDs) > 0 {
		count := t.distro.config.mentionable(clientIDs)
		request := ClientCopiesRequest{ClientIDs: clientIDs[:count]}
		askedAt := time.Now()
		var response ClientCopiesResponse
		if t.distro.config.Peers.Call(ctx, t.peer, request, &response) != nil {
			return false
		}
		t.distro.adopt(t.peer, response.Copies, askedAt)
		clientIDs = clientIDs[count:]
	}
	return true
}
