package clients

import (
	"cmp"
	"math"
	"time"

	"muster/cmd/workload/internal/worker"
)

// This file draws the phases of periodic work, which real clients do not share; see worker.IsCrowd.

// pollingPhase returns by which share of their interval the polls of a subscriber are early. Subscribers that poll in
// phase all miss a short episode or all meet it, so a few of them make a crowd.
func pollingPhase(w *worker.Worker) float64 {
	const several = 10
	if w.Load.Subscribers < several && !w.Load.RandomPhases {
		return 0
	}
	return w.Random.Float64()
}

// firstHeartbeat returns the time from an instance's first registration to its first heartbeat.
func (c *ephemeralClient) firstHeartbeat() time.Duration {
	if phase := c.load.HeartbeatPhase; phase > 0 {
		// Seeds move the phase in eighths of the interval. With an odd number of places, that never moves one instance
		// to where another was, so each seed tries new moments.
		places := c.load.EphemeralInstances() | 1
		due := c.At(phase + c.interval/time.Duration(places)*time.Duration(c.index))
		return (time.Until(due)%c.interval + c.interval) % c.interval
	}
	if !worker.IsCrowd(*c.load) && !c.load.RandomPhases {
		return c.interval
	}
	return time.Duration((1 - c.Random.Float64()) * float64(c.interval))
}

// nextHeartbeat returns the time of the heartbeat after one that has just succeeded. With the usual interval, a
// connection's own health check would be due at the same moment. A crowd is a little early, and so needs only one call.
func (c *ephemeralClient) nextHeartbeat() time.Time {
	if c.GRPC != nil && worker.IsCrowd(*c.load) {
		return time.Now().Add(c.interval - c.interval/100)
	}
	return time.Now().Add(c.interval)
}

// firstOperation returns the time from a client's start to its first operation. A whole pause would leave out half an
// operation per client, and all of them if the pace is slow. Where that matters, the client starts within a pause.
func (c *ephemeralClient) firstOperation() time.Duration {
	const fewOperations = 3
	busy := cmp.Or(c.load.Stop, c.load.WarmUp+usualLength) - c.load.WarmUp
	if !worker.IsCrowd(*c.load) && c.pace <= busy/fewOperations {
		return c.Jitter(c.pace)
	}
	// A random moment falls into a pause of jitter with a probability in proportion to its length.
	pause := math.Sqrt(0.25+2*c.Random.Float64()) * float64(c.pace)
	return time.Duration(c.Random.Float64() * pause)
}
