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

// shape is how bad a way between two machines is. The zero value is a way that is as good as ever.
type shape struct {
	delay time.Duration
	// tail is the share of packets that take so much longer.
	tail     float64
	tailTime time.Duration
	// loss, duplicate and reorder are shares of packets; rate is in bytes a second, 0: as fast as it goes.
	loss, duplicate, reorder float64
	rate                     int64
}

// worsen makes a shape worse by a strike.
func (w *shape) worsen(strike scenarios.Strike) {
	switch strike.Kind {
	case run.KindSlowLink:
		w.delay += strike.Delay
	case run.KindLongTail:
		w.tail, w.tailTime = strike.Share, strike.Delay
	case run.KindLossyLink:
		w.loss = strike.Share
	case run.KindDuplicatingLink:
		w.duplicate = strike.Share
	case run.KindReorderingLink:
		w.reorder = strike.Share
	case run.KindNarrowLink:
		w.rate = strike.Rate
	}
}

// overtakes is by how much others overtake a packet that is held back so that the order changes.
const overtakes = 10 * time.Millisecond

// badWay is one on which packets go by a shape.
type badWay struct {
	shape
	// free is when a narrow way has carried all that was sent so far.
	free time.Time
}

// pass returns when a packet of so many bytes arrives that is sent now: never, once, or twice.
func (w *badWay) pass(now time.Time, bytes int, counts *traffic) []time.Time {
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
		at = at.Add(overtakes)
	}
	if rand.Float64() < w.duplicate {
		return []time.Time{at, at}
	}
	return []time.Time{at}
}

// shape has the relay pass on what is sent on bad ways.
func (n *namespaces) shape(ctx context.Context, ways map[scenarios.Way]shape) (err error) {
	if n.relay == nil && len(ways) > 0 {
		if n.relay, err = n.newRelay(); err != nil {
			return err
		}
	}
	if n.relay != nil {
		n.relay.worsen(n, ways)
	}
	n.bad = slices.Collect(maps.Keys(ways))
	return n.mislead(ctx)
}

func (n *namespaces) traffic(context.Context) (traffic, error) {
	if n.relay == nil {
		return traffic{}, nil
	}
	return n.relay.traffic(), nil
}

// reset asks the kernel to destroy the sockets whose other end is at the machines that these ways lead to.
func (n *namespaces) reset(ctx context.Context, ways []scenarios.Way) (int, error) {
	destroyed := 0
	for _, way := range ways {
		command := exec.CommandContext(ctx, "ip", "netns", "exec", n.space(way.From), "ss", "-KH", "dst", n.ip(way.To))
		output, err := command.CombinedOutput()
		// A kernel that cannot do it says so, and ss ends as if nothing were wrong.
		if err != nil || strings.Contains(string(output), "RTNETLINK answers") {
			return destroyed, fmt.Errorf(
				"%w: sockets are destroyed by ss -K (iproute2), which needs a kernel with CONFIG_INET_DIAG_DESTROY",
				scenarios.ErrUnsupported)
		}
		destroyed += socketsIn(string(output))
	}
	return destroyed, nil
}

// socketsIn counts the sockets that ss lists without a head, a line each. With -K, those are the ones that it
// destroyed.
func socketsIn(listed string) int {
	sockets := 0
	for line := range strings.Lines(listed) {
		if strings.TrimSpace(line) != "" {
			sockets++
		}
	}
	return sockets
}
