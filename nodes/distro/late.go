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
// A sender's first message has nothing to be measured against. So the receiver ignores its content, starts a baseline,
// and responds with a ticket that identifies the baseline. The sender repeats the message with that ticket, which it
// can know only from a timely response.
type delays struct {
	mu      sync.Mutex
	began   time.Time
	senders map[string]sender
	// issued counts this node's tickets. tickets holds the tickets that peers have issued to it.
	issued  int64
	tickets map[string]int64
}

// noTicket is sent to a peer that has issued none yet.
const noTicket = -1

// boot identifies this run of the process.
func (d *delays) boot() int64 { return d.began.UnixNano() }

// ticketOf returns the ticket that a peer has issued, or noTicket.
func (d *delays) ticketOf(peer string) int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return cmp.Or(d.tickets[peer], noTicket)
}

// keep records the ticket that a peer has issued.
func (d *delays) keep(peer string, ticket int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.tickets[peer] = ticket
}

// sender is what is known of one peer's messages.
type sender struct {
	// boot identifies one run of the peer's process.
	boot int64
	// ticket identifies this baseline. It is unique across restarts of this node.
	ticket int64
	// quickest is the smallest difference between this node's uptime and the sender's, as of seen.
	quickest time.Duration
	seen     time.Time
}

// of returns the delay of a message that has just arrived, and the ticket that the message must carry for the delay to
// be valid.
func (d *delays) of(source string, boot int64, running time.Duration) (late time.Duration, ticket int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	took := now.Sub(d.began) - running
	known, ok := d.senders[source]
	if !ok || known.boot != boot {
		d.issued++
		known = sender{boot: boot, ticket: d.boot() + d.issued, quickest: took, seen: now}
	}
	known.quickest = min(took, known.quickest+now.Sub(known.seen)/creep)
	known.seen = now
	d.senders[source] = known
	return took - known.quickest, known.ticket
}

// forget drops the state of a former peer.
func (d *delays) forget(source string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.senders, source)
	delete(d.tickets, source)
}

// older returns silent + late, saturating on overflow.
func older(silent, late time.Duration) time.Duration {
	if sum := silent + late; sum >= silent {
		return sum
	}
	return math.MaxInt64
}
