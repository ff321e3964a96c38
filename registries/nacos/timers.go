package nacos

import (
	"strconv"
	"time"

	"muster/model/run"
	"muster/registries/internal/manual"
)

// shorter returns Timer.Shorter for a setting in milliseconds. A sixth is too large a change to be taken for noise.
func shorter(now time.Duration) string { return strconv.FormatInt(max(now.Milliseconds()/6, 1), 10) }

// timersOf returns the timers that faults start in Nacos 2, or in a node that has its settings without its weaknesses.
func timersOf(r *manual.Reading, likeNacos bool) []run.Timer {
	const checkInterval = 5 * time.Second
	expiry := r.Time(clientExpiry, time.Millisecond, 3*time.Minute)
	copies := run.Timer{
		Length:  expiry + checkInterval,
		Effect:  "a node removes the clients that no other node has confirmed",
		Setting: clientExpiry, Shorter: shorter(expiry), Affects: run.EphemeralCopies,
	}
	if !likeNacos {
		// Such a node hides the copy of a connection whose client has moved, and drops the copies that a peer no
		// longer lists. That leaves the connections of which it hears nothing at all.
		copies.OverGRPC = run.NodesCut | run.ClientEndsWithNode
		copies.MinFault = copies.Length / 2 // after a heal, TCP may wait as long again
		copies.FromStart = true
		return []run.Timer{copies}
	}
	// Nacos keeps a copy whose removal it has missed, and nobody reports the end of a lost node's connections. A node
	// that starts loads those copies, and counts their age from then.
	copies.StartedBy = run.NodesCut | run.NodePauses
	copies.OverGRPC = run.NodeEnds
	copies.MinFault = r.Time(syncTimeout, time.Millisecond, 3*time.Second)
	if r.Keeps { // nothing else removes a silent HTTP client
		copies.StartedBy |= run.ClientsCut
	}

	// An operator's change expires after any connection of its instance has ended (alibaba/nacos#11890).
	age := r.Time(metadataAge, time.Millisecond, time.Minute)
	metadata := age + r.Time(metadataChecks, time.Millisecond, checkInterval)
	overrides := func(connectionEnds time.Duration, causes run.Disruptions) run.Timer {
		return run.Timer{
			Effect: "a node undoes an operator's change of an instance that has moved",
			Length: connectionEnds + metadata, Setting: metadataAge, Shorter: shorter(age),
			OverGRPC: causes, Affects: run.Overrides,
		}
	}
	return []run.Timer{
		copies,
		overrides(0, run.ClientsReset|run.ClientsCut),
		overrides(copies.Length, run.NodeEnds|run.NodePauses),
	}
}
