package live

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// shape describes how one direction of a link is degraded. The zero value is a healthy link.
type shape struct {
	delay time.Duration
	// tail is the share of packets that are delayed by a further tailTime.
	tail     float64
	tailTime time.Duration
	// loss, duplicate and reorder are shares of packets. rate is in bytes per second; 0 means unlimited.
	loss, duplicate, reorder float64
	rate                     int64
	// isHalfOpen drops the connections that the sender opens. closedPorts are then those on which the receiver listens.
	isHalfOpen  bool
	closedPorts []uint16
}

// degrade applies a fault to the shape.
func (w *shape) degrade(injection scenarios.Injection) {
	switch injection.Kind {
	case run.KindCut:
		w.isHalfOpen = true
	case run.KindSlowLink:
		w.delay += injection.Delay
	case run.KindLongTail:
		w.tail, w.tailTime = injection.Share, injection.Delay
	case run.KindLossyLink:
		w.loss = injection.Share
	case run.KindDuplicatingLink:
		w.duplicate = injection.Share
	case run.KindReorderingLink:
		w.reorder = injection.Share
	case run.KindNarrowLink:
		w.rate = injection.Rate
	}
}

// reorderDelay is the extra delay of a reordered packet.
const reorderDelay = 10 * time.Millisecond

// shapedLink is the state of one direction of a shaped link.
type shapedLink struct {
	shape
	// free is when a rate-limited link will have sent its backlog.
	free time.Time
}

// pass returns the arrival times of a packet sent now: none, one or two.
func (w *shapedLink) pass(now time.Time, bytes int, counts *traffic) []time.Time {
	if rand.Float64() < w.loss {
		counts.lost++
		return nil
	}
	at := now
	if w.rate > 0 {
		if w.free.After(now) {
			counts.waited++
			at = w.free
		}
		at = at.Add(time.Duration(bytes) * time.Second / time.Duration(w.rate))
		w.free = at
	}
	at = at.Add(w.delay)
	if rand.Float64() < w.tail {
		at = at.Add(w.tailTime)
	}
	if rand.Float64() < w.reorder {
		at = at.Add(reorderDelay)
	}
	if rand.Float64() < w.duplicate {
		return []time.Time{at, at}
	}
	return []time.Time{at}
}

// shape routes the given links through the relay.
func (n *namespaces) shape(ctx context.Context, links map[scenarios.Link]shape) (err error) {
	if n.relay == nil && len(links) > 0 {
		if n.relay, err = n.newRelay(); err != nil {
			return err
		}
	}
	for link, bad := range links {
		if bad.isHalfOpen {
			if bad.closedPorts, err = n.listeningPorts(ctx, link.To); err != nil {
				return err
			}
			links[link] = bad
		}
	}
	if n.relay != nil {
		n.relay.degrade(n, links)
	}
	n.shaped = slices.Collect(maps.Keys(links))
	return n.updateARP(ctx)
}

func (n *namespaces) traffic() traffic {
	if n.relay == nil {
		return traffic{}
	}
	return n.relay.traffic()
}

// resetNeeds is why a host cannot reset connections.
const resetNeeds = "resetting connections needs ss -K (iproute2) and a kernel with CONFIG_INET_DIAG_DESTROY"

// reset destroys, for each directed link, the sender's sockets that are connected to the receiver.
func (n *namespaces) reset(ctx context.Context, links []scenarios.Link) (int, error) {
	destroyed := 0
	for _, link := range links {
		command := exec.CommandContext(ctx, "ip", "netns", "exec", n.space(link.From),
			"ss", "-KH", "dst", n.ip(link.To))
		output, err := command.CombinedOutput()
		// Without kernel support, ss prints an error but exits with 0.
		if err != nil || strings.Contains(string(output), "RTNETLINK answers") {
			return destroyed, fmt.Errorf("%w: %s", scenarios.ErrUnsupported, resetNeeds)
		}
		destroyed += socketsIn(string(output))
	}
	return destroyed, nil
}

// socketsIn counts the sockets in the output of ss -H. With -K, these are the destroyed ones.
func socketsIn(listed string) int {
	sockets := 0
	for line := range strings.Lines(listed) {
		if strings.TrimSpace(line) != "" {
			sockets++
		}
	}
	return sockets
}
