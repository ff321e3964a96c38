package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"muster/model"
)

// Real clients start at different times, so their periodic work is out of phase. The clients of a load all start at
// the end of the warm-up. In a crowd, that would put thousands of heartbeats into one second and none into the next
// four, so each client of a crowd draws its phases.
const (
	// crowdFrom is the number of ephemeral instances, persistent clients and subscribers that make a crowd.
	crowdFrom = 50
	// connectWithin is how long before the end of the warm-up a crowd begins to connect. It is the period of a
	// connection's redos.
	connectWithin = 3 * time.Second
)

func isCrowd(load model.Load) bool {
	return load.EphemeralInstances()+load.PersistentClients+load.Subscribers >= crowdFrom
}

// connectDelay returns how long a client waits before it opens a gRPC connection.
func (p process) connectDelay(w *worker) time.Duration {
	scripted := func(script model.Scripted) bool { return script.Name == w.name } // it may act during the warm-up
	if !isCrowd(p.load) || slices.ContainsFunc(p.load.Scripted, scripted) {
		return 0
	}
	ahead := p.stream("start of "+w.name).Float64() * float64(min(connectWithin, p.load.WarmUp))
	return max(0, time.Until(w.at(p.load.WarmUp-time.Duration(ahead))))
}

// pollingLead returns how long before the end of the warm-up a subscriber begins to poll. Subscribers that poll in
// phase all miss a short episode or all meet it, so a few of them make a crowd.
func pollingLead(w *worker, load model.Load) time.Duration {
	const several, period = 10, 10 * time.Second
	if load.Subscribers < several {
		return 0
	}
	return time.Duration(w.random.Float64() * float64(min(period, load.WarmUp*7/8)))
}

// firstHeartbeat returns the time from an instance's first registration to its first heartbeat.
func (c *ephemeralClient) firstHeartbeat() time.Duration {
	if !isCrowd(*c.load) {
		return c.interval
	}
	return time.Duration((1 - c.random.Float64()) * float64(c.interval))
}

// nextHeartbeat returns the time of the heartbeat after one that has just succeeded. With the usual interval, a
// connection's own health check would be due at the same moment. A crowd is a little early, and so needs only one call.
func (c *ephemeralClient) nextHeartbeat() time.Time {
	if c.connection != nil && isCrowd(*c.load) {
		return time.Now().Add(c.interval - c.interval/100)
	}
	return time.Now().Add(c.interval)
}

// firstOperation returns the time from a client's start to its first operation. A whole pause would leave out half an
// operation per client, and all of them if the pace is slow. Where that matters, the client starts within a pause.
func (c *ephemeralClient) firstOperation() time.Duration {
	const fewOperations = 3
	busy := cmp.Or(c.load.Stop, c.load.WarmUp+usualLength) - c.load.WarmUp
	if !isCrowd(*c.load) && c.pace <= busy/fewOperations {
		return c.jitter(c.pace)
	}
	// A random moment falls into a pause of jitter with a probability in proportion to its length.
	pause := math.Sqrt(0.25+2*c.random.Float64()) * float64(c.pace)
	return time.Duration(c.random.Float64() * pause)
}

// part says which clients a process runs, if several share them: each count-th, from the number-th on. The zero value
// stands for all.
type part struct{ number, count int }

// Set parses "NUMBER/COUNT".
func (p *part) Set(text string) error {
	_, err := fmt.Sscanf(text, "%d/%d", &p.number, &p.count)
	if err != nil || p.number < 1 || p.number > p.count || p.String() != text {
		return errors.New("must be NUMBER/COUNT with a number from 1 to the count, such as 2/5")
	}
	return nil
}

func (p *part) String() string { return fmt.Sprintf("%d/%d", p.number, p.count) }

// has reports whether the client with an index belongs to the part.
func (p *part) has(index int) bool { return p.count == 0 || index%p.count == p.number-1 }
