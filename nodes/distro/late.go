package distro

import (
	"cmp"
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
//
// The first message between two processes has nothing to be measured against. So the receiver ignores its content and
// answers with its boot. The sender repeats the message with that boot, which it can know only from a timely answer.
type delays struct {
	mu      sync.Mutex
	began   time.Time
	senders map[string]sender
	// receivers holds the boot that each peer has answered with.
	receivers map[string]int64
}

// noBoot stands for the boot of a peer that has not answered yet.
const noBoot = -1

// boot identifies this run of the process.
func (d *delays) boot() int64 { return d.began.UnixNano() }

// bootOf returns the boot that a peer has answered with, or noBoot.
func (d *delays) bootOf(peer string) int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return cmp.Or(d.receivers[peer], noBoot)
}

// answered records the boot that a peer has answered with.
func (d *delays) answered(peer string, boot int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.receivers[peer] = boot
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
	delete(d.receivers, source)
}

// older returns silent + late, saturating on overflow.
func older(silent, late time.Duration) time.Duration {
	if sum := silent + late; sum >= silent {
		return sum
	}
	return math.MaxInt64
}
