package consensus

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// With imitation.PatientElections, a follower looks every 5 to 6 s, and starts an election if it has not heard from a
// leader for 5 s. From that silence on, it also votes for others. A longer Config.ElectionTimeout replaces the 5 s.
//
// A timeout of 5 s alone would take almost twice as long: hashicorp/raft looks only every 5 to 10 s, and a follower
// grants no vote until it has looked itself. So a follower becomes a candidate after exactly 5 s, and its pre-votes
// wait until JRaft would look.

// The minimum of JRaft's NodeOptions.electionTimeoutMs in Nacos, and its RaftOptions.maxElectionDelayMs.
const (
	patientTimeout = 5 * time.Second
	patientJitter  = time.Second
)

// electionTimer is the timer of PatientElections. The zero value delays nothing.
type electionTimer struct {
	// fired is closed when the timer fires next.
	fired atomic.Pointer[chan struct{}]
}

// run fires the timer until ctx ends. With early, the first period is short; see Config.ElectsEarly.
func (e *electionTimer) run(ctx context.Context, timeout time.Duration, early bool) {
	defer e.fired.Store(nil)
	first := timeout
	if early {
		first = patientJitter
	}
	for period, running := first, true; running; period = timeout {
		fired := make(chan struct{})
		e.fired.Store(&fired)
		running = sleep(ctx, period+rand.N(patientJitter))
		close(fired)
	}
}

// wait returns when the timer fires.
func (e *electionTimer) wait() {
	if fired := e.fired.Load(); fired != nil {
		<-*fired
	}
}

// noticeSilence makes a follower a candidate as soon as its leader has been silent for the timeout, until ctx ends.
func (n *Node) noticeSilence(ctx context.Context) {
	for pause := time.Duration(0); sleep(ctx, pause); {
		if pause = n.config.ElectionTimeout - time.Since(n.raft.LastContact()); pause <= 0 {
			pause = patientJitter / 4
			if n.raft.State() == raft.Follower {
				// A follower checks its leader at once when its timeout is shortened. The change is far too small to be
				// refused.
				settings := n.raft.ReloadableConfig()
				settings.HeartbeatTimeout--
				_ = n.raft.ReloadConfig(settings)
			}
		}
	}
}
