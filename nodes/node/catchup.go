package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"time"

	"muster/nodes/defect"
)

// ServesBeforeCatchUp makes a starting node answer clients at once, with lists that are still empty.
const ServesBeforeCatchUp defect.Name = "node/servesBeforeCatchUp"

// catchUpTime is how long a starting node waits for unreachable peers. It then serves alone: ephemeral instances need
// no majority.
const catchUpTime = 5 * time.Second

// catchUpPause is the polling interval of catchUp.
const catchUpPause = catchUpTime / 50

// sources are what a starting node waits for.
type sources struct {
	// barrier returns nil once all committed entries are applied. led reports whether a leader is known.
	barrier func(context.Context) error
	led     func() bool
	// loaded is closed when the peers' ephemeral clients are loaded. loading reports whether a reachable peer has more.
	loaded  <-chan struct{}
	loading func() bool
}

// catchUp waits, without a limit, for the state of reachable peers. Serving earlier would show living instances as
// gone. It waits for unreachable peers for catchUpTime, and at least until each was tried once.
func catchUp(ctx context.Context, from sources, log *slog.Logger) {
	if defect.On(ServesBeforeCatchUp) {
		return
	}
	limit := time.Now().Add(catchUpTime)
	patient := func() bool { return time.Now().Before(limit) }
	warn := func() { log.Warn("not serving clients yet: still catching up with peers") }
	defer time.AfterFunc(2*catchUpTime, warn).Stop()
	for {
		err := from.barrier(ctx)
		// Behind a stateful firewall, a node hears from a leader that it cannot ask.
		reachesLeader := from.led() && !isDialError(err)
		keepsWaiting := patient() || reachesLeader
		if err == nil || !keepsWaiting {
			break
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(catchUpPause):
		}
	}
	for pause := time.Until(limit); patient() || from.loading(); pause = catchUpPause {
		select {
		case <-ctx.Done():
			return
		case <-from.loaded:
			return
		case <-time.After(pause):
		}
	}
}

func isDialError(err error) bool {
	failed, isNetwork := errors.AsType[*net.OpError](err)
	return isNetwork && failed.Op == "dial"
}

// declineShare leaves this node's share of the clients to its peers if it takes unusually long to start, until serving
// is closed. Otherwise the peers would forward heartbeats to its closed port, and it would expire the instances.
func declineShare(ctx context.Context, serving <-chan struct{}, setStarting func(context.Context, bool)) {
	select {
	case <-ctx.Done():
		return
	case <-serving:
		return
	case <-time.After(2 * catchUpTime):
	}
	setStarting(ctx, true)
	select {
	case <-ctx.Done():
	case <-serving:
		setStarting(ctx, false)
	}
}

func isClosed(signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
		return false
	}
}
