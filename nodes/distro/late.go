package distro

import (
	"math"
	"sync"
	"time"
)

// creep is the tolerated clock drift: one part in 1000.
const creep = 1000

// delays estimates how late messages are. A message can wait in a socket during a partition, or in a paused process.
// The silence that it reports would then seem shorter than it is.
//
// Each message carries its sender's uptime. Lateness is measured against that sender's quickest message. Clock offsets
// therefore do not matter, and drift is tolerated up to creep.
type delays struct {
	mu      sync.Mutex
	began   time.Time
	senders map[string]sender
}

// sender is what is known of one peer's messages.
type sender struct {
	// boot identifies one run of the peer's process.
	boot int64
	// quickest is the smallest difference between this node's uptime and the sender's, as of seen.
	quickest time.Duration
	seen     time.Time
}

// of returns how late a message is that has just come in.
func (d *delays) of(source string, boot int64, running time.Duration) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	took := now.Sub(d.began) - running
	known, ok := d.senders[source]
	if !ok || known.boot != boot {
		known = sender{boot: boot, quickest: took, seen: now}
	}
	known.quickest = min(took, known.quickest+now.Sub(known.seen)/creep)
	known.seen = now
	d.senders[source] = known
	return took - known.quickest
}

// forget drops the state of a former peer.
func (d *delays) forget(source string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.senders, source)
}

// older returns silent + late, saturating on overflow.
func older(silent, late time.Duration) time.Duration {
	if sum := silent + late; sum >= silent {
		return sum
	}
	return math.MaxInt64
}
