package worker

import (
	"math/rand/v2"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/model"
	"muster/nodes/client"
)

// balancer stands for a load balancer between one client and the nodes. It sends each request to a random node, so the
// client cannot fail over or stay with a node. It is part of the client so that the history can name the node.
//
// Its health check is only whether a node answers at all. So it keeps a node that is cut off from its peers.
type balancer struct {
	random *rand.Rand
	// unavailable is that of the client.
	unavailable func(node int) bool
	// ejected holds, for each node, until when it gets no requests.
	ejected []time.Time
}

// Balance puts the client behind a load balancer. A client with a connection or a session needs none: with or without
// one, it stays with its node while that node answers.
func (w *Worker) Balance() {
	if w.Load.Protocol != model.GRPC && w.Driven == nil {
		w.balancer = &balancer{draw.Stream(w.seed, w.Name+" balancer"), w.unavailable, make([]time.Time, len(w.Nodes))}
	}
}

// choose returns the node for the next request. If all nodes are ejected, it returns any node.
func (b *balancer) choose() int {
	var up []int
	for node, until := range b.ejected {
		if !time.Now().Before(until) && !b.unavailable(node) {
			up = append(up, node)
		}
	}
	if len(up) == 0 {
		return drawNode(b.random, len(b.ejected), b.unavailable)
	}
	return up[b.random.IntN(len(up))]
}

// answered ejects a node for a while if it has not answered. An error status is an answer.
func (b *balancer) answered(node int, answer client.Answer) {
	if answer.Outcome != model.OK && answer.Status == 0 {
		b.ejected[node] = time.Now().Add(avoidance)
	}
}
