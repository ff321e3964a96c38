package consensus

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"muster/nodes/defect"
)

// ForwardToFormerLeader makes a follower forward commands to a cached leader. The cache is refreshed every 5 to 10 s,
// and only if a leader is known, like Nacos's route table (JRaftServer: RouteTable.refreshLeader). A command forwarded
// into a partition fails. With KeepBrokenConnections, TCP still delivers it after the partition heals. It must be on at
// startup.
const ForwardToFormerLeader defect.Name = "consensus/forwardToFormerLeader"

// The refresh interval of a route, and its maximum jitter.
const (
	routeEvery  = 5 * time.Second
	routeJitter = 5 * time.Second
)

// route is the cached leader of ForwardToFormerLeader.
type route struct{ former atomic.Pointer[raft.ServerID] }

// follow refreshes the route until ctx ends.
func (r *route) follow(ctx context.Context, known func() raft.ServerID) {
	every := routeEvery + rand.N(routeJitter)
	for {
		if leader := known(); leader != "" {
			r.former.Store(&leader)
		}
		if !sleep(ctx, every) {
			return
		}
	}
}

// leader returns the member to forward to, given the leader that Raft knows.
func (r *route) leader(believed raft.ServerID) raft.ServerID {
	if former := r.former.Load(); former != nil && defect.On(ForwardToFormerLeader) {
		return *former
	}
	return believed
}
