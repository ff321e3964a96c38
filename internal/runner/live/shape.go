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

	"muster/internal/runner/execution"
	"muster/sim/network"
)

// shape describes how one direction of a link is degraded. The zero value is a healthy link.
type shape struct {
	// Link is read as exact: each packet takes Latency.Min, and one in the tail a further Latency.Tail.
	network.Link
	// isHalfOpen drops the connections that the sender opens. closedPorts are then those on which the receiver listens.
	isHalfOpen  bool
	closedPorts []uint16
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
	if rand.Float64() < w.Loss {
		counts.lost++
		return nil
	}
	at := now
	if w.Bandwidth > 0 {
		if w.free.After(now) {
			counts.waited++
			at = w.free
		}
		at = at.Add(time.Duration(bytes) * time.Second / time.Duration(w.Bandwidth))
		w.free = at
	}
	at = at.Add(w.Latency.Min)
	if rand.Float64() < w.Latency.TailShare {
		at = at.Add(w.Latency.Tail)
	}
	if rand.Float64() < w.Reorder {
		at = at.Add(reorderDelay)
	}
	if rand.Float64() < w.Duplicate {
		return []time.Time{at, at}
	}
	return []time.Time{at}
}

// shape routes the given links through the relay.
func (n *namespaces) shape(ctx context.Context, links map[execution.Link]shape) (err error) {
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
func (n *namespaces) reset(ctx context.Context, links []execution.Link) (int, error) {
	destroyed := 0
	for _, link := range links {
		command := exec.CommandContext(ctx, "ip", "netns", "exec", n.space(link.From),
			"ss", "-KH", "dst", n.ip(link.To))
		output, err := command.CombinedOutput()
		// Without kernel support, ss prints an error but exits with 0.
		if err != nil || strings.Contains(string(output), "RTNETLINK answers") {
			return destroyed, fmt.Errorf("%w: %s", execution.ErrUnsupported, resetNeeds)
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
