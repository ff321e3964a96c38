package httpapi

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

// If the owner of an ephemeral instance does not answer in time, the node that got the request stands in for it. The
// forwarded request may still be waiting in a link or in a paused owner, and must not undo the client's later writes:
//
//	client   register                  deregister
//	node     forwards ...  serves it   serves it
//	owner    paused                                 reads the registration, and must drop it
//
// So the request has a deadline by the owner's own clock, which the node reads from the owner's previous answer.

const (
	// ownerPatience is how long a node waits for the owner before it stands in. Most clients wait for 3 s or more.
	ownerPatience = time.Second
	// standInFor is how long it then serves that owner's requests without asking it.
	standInFor = 10 * time.Second
	// deadlineSlack allows for the drift of the two clocks since the owner's previous answer.
	deadlineSlack = 100 * time.Millisecond

	// deadlineHeader and clockHeader hold readings of the owner's clock, in ms. Older nodes know neither.
	deadlineHeader = "Muster-Deadline"
	clockHeader    = "Muster-Clock"
	// statusOutOfTime refuses a request by its deadline. No handler has this status.
	statusOutOfTime = http.StatusPreconditionFailed
)

// owners holds what a node has learned by forwarding requests. It is safe for concurrent use.
type owners struct {
	mu sync.Mutex
	// clocks holds the last reading of each owner's clock.
	clocks map[string]clockReading
	// failedAt holds when each owner last failed to answer in time.
	failedAt map[string]time.Time
}

// clockReading is a value of clockHeader, and the time of its arrival.
type clockReading struct {
	millis  int64
	arrived time.Time
}

// failedLately reports whether an owner has failed to answer within standInFor.
func (o *owners) failedLately(owner string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return time.Since(o.failedAt[owner]) < standInFor
}

func (o *owners) noteFailure(owner string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.failedAt[owner] = time.Now()
}

// noteClock records the value of clockHeader in an owner's answer, which may be empty.
func (o *owners) noteClock(owner, value string) {
	if millis, err := strconv.ParseInt(value, 10, 64); err == nil {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.clocks[owner] = clockReading{millis: millis, arrived: time.Now()}
	}
}

// deadline returns the value of deadlineHeader for a moment. It errs on the early side, by the delay of the previous
// answer. Without such an answer it is long past.
func (o *owners) deadline(owner string, at time.Time) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	clock, known := o.clocks[owner]
	if !known {
		return "0"
	}
	return strconv.FormatInt(clock.millis+at.Sub(clock.arrived).Milliseconds(), 10)
}

// tryOwner forwards a request that may be served twice. It returns nil if this node must stand in for the owner.
func (s *Server) tryOwner(r *request, owner string) *relayed {
	until := time.Now().Add(ownerPatience)
	// A client that gives up sooner says nothing about the owner, and its next request must not wait again.
	ctx, cancel := context.WithDeadline(context.WithoutCancel(r.Context()), until)
	defer cancel()
	for range 2 { // the first answer may only correct the reading of the clock
		answer, err := s.relay(ctx, r, owner, s.owners.deadline(owner, until))
		if err != nil {
			break
		}
		s.owners.noteClock(owner, answer.clock)
		if answer.status != statusOutOfTime {
			s.applyReceipt(answer.receipt)
			return answer
		}
	}
	assert.Reachable("a node stands in for an owner that does not answer", nil)
	s.owners.noteFailure(owner)
	return nil
}

// checkDeadline refuses a forwarded request for which its sender no longer waits. A deadline beyond the sender's
// patience rests on a wrong reading of this node's clock, and is refused too.
func (s *Server) checkDeadline(r *request) *failure {
	value := r.Header.Get(deadlineHeader)
	if value == "" {
		return nil
	}
	now := s.began.UnixMilli() + time.Since(s.began).Milliseconds() // a jump of the wall clock has no effect
	r.answered.Set(clockHeader, strconv.FormatInt(now, 10))
	deadline, err := strconv.ParseInt(value, 10, 64)
	if err != nil || deadline <= now || deadline > now+(ownerPatience+deadlineSlack).Milliseconds() {
		return plain(statusOutOfTime, "caused: "+deadlineHeader+" must be within a second after "+clockHeader+";")
	}
	return nil
}
