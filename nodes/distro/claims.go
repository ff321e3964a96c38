package distro

import (
	"slices"
	"sync"
	"time"
)

// claimGrace is how much older than all verifications a copy must be to be dropped: messages take time.
const claimGrace = 2 * time.Second

// claims finds copies of connections that no node has any more. A node that restarts or leaves cannot say that its
// connections have ended, and their ids do not say whose they were. But each peer names all of its own in every
// verification, so a connection that none has named is gone. While a peer is silent, nothing is concluded.
type claims struct {
	mu sync.Mutex
	// open holds each peer's verification that is under way, and whole its last complete one.
	open, whole map[string]verification
}

// verification is what is noted of one, which may take several messages.
type verification struct {
	began time.Time
	// until is the id up to which it has come.
	until string
	// differing were named with another revision. They live, though their copies were not renewed.
	differing []string
}

// note takes in a message of a verification. If that completes it, and all peers have completed one, it returns when
// the oldest of these began, and what differed in them.
func (c *claims) note(
	request *DistroDataRequest, sent time.Time, differing, peers []string,
) (since time.Time, spared map[string]bool, complete bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.open == nil {
		c.open, c.whole = map[string]verification{}, map[string]verification{}
	}
	v := c.open[request.Source]
	delete(c.open, request.Source)
	if request.After == "" {
		v = verification{began: sent}
	} else if request.After != v.until {
		return since, nil, false // a message is missing
	}
	v.until, v.differing = request.Until, append(v.differing, differing...)
	if request.Until != "" {
		c.open[request.Source] = v
		return since, nil, false
	}
	c.whole[request.Source] = v
	since, spared = sent, map[string]bool{}
	for peer, v := range c.whole {
		if !slices.Contains(peers, peer) {
			delete(c.whole, peer)
			continue
		}
		if v.began.Before(since) {
			since = v.began
		}
		for _, id := range v.differing {
			spared[id] = true
		}
	}
	return since, spared, len(c.whole) == len(peers)
}
