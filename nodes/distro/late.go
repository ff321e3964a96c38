package distro

import (
	"cmp"
	"math"
	"sync"
	"time"
)

const (
	// creep is the clock drift that a baseline follows without a round trip: one part in 1000.
	creep = 1000
	// maxDeviation is how far a message on a fast link may be from the baseline before it must be repeated.
	maxDeviation = 100 * time.Millisecond
	// maxRoundTrip limits what a slow link adds to maxDeviation.
	maxRoundTrip = 2 * time.Second
)

// delays estimates how late messages are. A message can wait in a socket during a partition, or in a paused process.
// The silence that it reports would then seem shorter than it is.
//
// Each message carries its sender's uptime. Lateness is measured against that sender's quickest message. Clock offsets
// therefore do not matter.
//
// A sender's first message has nothing to be measured against. So the receiver ignores its content, starts a baseline,
// and responds with a ticket that identifies the baseline. The sender repeats the message with that ticket, which it
// can know only from a timely response.
//
// A message that is far from the baseline is repeated in the same way, because its delay cannot be told from clock
// drift. A ticket holds the time of its issue, and the repetition was sent between that time and its arrival. Both are
// readings of the receiver's clock, so they correct the baseline to within one round trip, whatever the drift is.
type delays struct {
	mu      sync.Mutex
	began   time.Time
	senders map[string]sender
	// issued is this node's uptime at its last ticket. tickets holds the tickets that peers have issued to it.
	issued  time.Duration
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
	// The tickets from first to last belong to this baseline. used is the latest one that a message has carried.
	first, last, used int64
	// roundTrip is the time from the issue of a ticket to the repeated message, as last measured.
	roundTrip time.Duration
	clock     peerClock
	// quickest is the smallest difference between this node's uptime and the sender's, as of seen.
	quickest time.Duration
	seen     time.Time
}

// of returns the delay of a message that has just arrived, by the baseline alone, and a ticket of that baseline.
func (d *delays) of(source string, boot int64, running time.Duration) (late time.Duration, ticket int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	known, deviation := d.observe(source, boot, running)
	d.senders[source] = known
	return max(deviation, 0), known.last
}

// observe returns a sender's state after a message, and how much later than expected the message has arrived. That is
// negative if the message has lowered the baseline.
func (d *delays) observe(source string, boot int64, running time.Duration) (known sender, deviation time.Duration) {
	now := time.Now()
	took := now.Sub(d.began) - running
	known, ok := d.senders[source]
	if !ok || known.boot != boot {
		ticket := d.issue()
		known = sender{boot: boot, first: ticket, last: ticket, quickest: took, seen: now}
	}
	expected := known.quickest + now.Sub(known.seen)/creep
	known.quickest = min(took, expected)
	known.seen = now
	return known, took - expected
}

// issue returns a new ticket: the sum of this node's boot and its uptime.
func (d *delays) issue() int64 {
	d.issued = max(d.issued+1, time.Since(d.began))
	return d.boot() + int64(d.issued)
}

// measure returns the age of a request's content, or else a ticket with which the request must be repeated. Unless
// followDrift is set, only a request without a valid ticket is repeated.
func (d *delays) measure(request *DistroDataRequest, followDrift bool) (late time.Duration, ticket int64) {
	waited := milliseconds(request.WaitedMillis)
	sent := older(milliseconds(request.RunningMillis), waited)
	if request.DataOperation == Snapshot || request.Ticket == 0 {
		late, _ = d.of(request.Source, request.Boot, sent)
		return older(late, waited), 0
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	known, deviation := d.observe(request.Source, request.Boot, sent)
	defer func() { d.senders[request.Source] = known }()

	valid := known.first <= request.Ticket && request.Ticket <= known.last
	ticketAge := time.Since(d.began) - time.Duration(request.Ticket-d.boot())
	// On a fast link, the wait before a repetition rounds to zero.
	repeated := request.Ticket > known.used && (waited > 0 || ticketAge <= maxDeviation)
	doubtful := followDrift && !repeated && deviation.Abs() > maxDeviation+known.roundTrip
	if !valid || doubtful {
		known.last = d.issue()
		return 0, known.last
	}
	known.used = max(known.used, request.Ticket)
	if repeated {
		known.roundTrip = min(ticketAge, maxRoundTrip)
	}
	late = max(deviation, 0)
	if followDrift {
		drift := max(late-max(ticketAge, 0), 0) // no message is older than its ticket
		late -= drift
		known.quickest += drift
		known.clock = known.clock.with(reading{uptime: sent, offset: known.quickest})
		if known.clock.drifts() {
			waited = known.clock.convert(waited)
		}
	}
	return older(late, waited), 0
}

// clockOf returns what is known of a peer's clock.
func (d *delays) clockOf(peer string) peerClock {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.senders[peer].clock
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
