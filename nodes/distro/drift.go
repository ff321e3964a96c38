package distro

import (
	"slices"
	"sort"
	"time"

	"muster/nodes/registry"
)

const (
	// readingGap is the minimum time between the readings that are kept, except for the latest.
	readingGap = 2 * time.Second
	// maxReadings covers the three minutes for which removals are remembered, even if the peer's clock runs at twice
	// the speed.
	maxReadings = 180
)

// reading compares a peer's clock with this node's.
type reading struct {
	// uptime is the peer's, and offset is how far this node's uptime was ahead of it.
	uptime, offset time.Duration
}

// peerClock converts the ages that a peer reports to this node's clock. Otherwise an old deregistration at a node with
// a slow clock would seem to follow a newer registration elsewhere. It holds readings in order, and is never modified.
type peerClock []reading

// with returns the clock with a further reading.
func (c peerClock) with(next reading) peerClock {
	n := len(c)
	if n > 0 && next.uptime <= c[n-1].uptime {
		return c
	}
	if n > 1 && c[n-1].uptime-c[n-2].uptime < readingGap {
		n--
	}
	return slices.Concat(c[max(n+1-maxReadings, 0):n], peerClock{next})
}

// drifts reports whether the readings differ by more than their error.
func (c peerClock) drifts() bool {
	return slices.ContainsFunc(c, func(r reading) bool { return (r.offset - c[0].offset).Abs() > maxDeviation })
}

// offsetAt returns the offset at an uptime of the peer. It assumes a steady drift between two readings, and none
// outside them.
func (c peerClock) offsetAt(uptime time.Duration) time.Duration {
	i := c.countBefore(uptime)
	if i == 0 || i == len(c) {
		return c[max(i-1, 0)].offset
	}
	before := c[i-1]
	share := float64(uptime-before.uptime) / float64(c[i].uptime-before.uptime)
	return before.offset + time.Duration(share*float64(c[i].offset-before.offset))
}

func (c peerClock) countBefore(uptime time.Duration) int {
	return sort.Search(len(c), func(i int) bool { return c[i].uptime >= uptime })
}

// asOf returns the clock with its latest reading at an uptime of the peer.
func (c peerClock) asOf(uptime time.Duration) peerClock {
	return slices.Concat(c[:c.countBefore(uptime)], peerClock{{uptime, c.offsetAt(uptime)}})
}

// convert converts an age that counts back from the latest reading.
func (c peerClock) convert(age time.Duration) time.Duration {
	latest := c[len(c)-1]
	lost := latest.offset - c.offsetAt(latest.uptime-age)
	if lost < 0 {
		return max(age+lost, 0)
	}
	return older(age, lost)
}

// convertSpan converts the length of an interval whose end has the given age.
func (c peerClock) convertSpan(length, age time.Duration) time.Duration {
	return max(c.convert(older(age, length))-c.convert(age), 0)
}

func (c peerClock) convertMillis(age *int64) { *age = c.convert(milliseconds(*age)).Milliseconds() }

// convertClients converts all durations of the clients, in place.
func (c peerClock) convertClients(clients []registry.ClientData) {
	if !c.drifts() {
		return
	}
	for i, data := range clients {
		for j, p := range data.Published {
			data.Published[j].RegisteredFor = c.convertSpan(p.RegisteredFor, data.Silent)
			data.Published[j].Lag = c.convertSpan(p.Lag, data.Silent)
		}
		clients[i].Silent = c.convert(data.Silent)
	}
}

// convertRequest converts all durations of a request's content, in place.
func (c peerClock) convertRequest(request *DistroDataRequest) {
	if !c.drifts() {
		return
	}
	c = c.asOf(milliseconds(request.RunningMillis))
	c.convertClients(request.Changed)
	for i := range request.Removed {
		c.convertMillis(&request.Removed[i].SilentMillis)
	}
	for i, mention := range request.Verified {
		lags := request.LagMillis[mention.ClientID]
		for j, lag := range lags {
			lags[j] = c.convertSpan(milliseconds(lag), mention.silent()).Milliseconds()
		}
		c.convertMillis(&request.Verified[i].SilentMillis)
	}
	for i := range request.Deregistered {
		c.convertMillis(&request.Deregistered[i].AgeMillis)
	}
	for _, list := range request.Lists {
		for i := range list.SilentMillis {
			c.convertMillis(&list.SilentMillis[i])
		}
	}
}
