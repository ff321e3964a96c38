package registry

import (
	"fmt"
	"hash/fnv"
	"time"
)

// Serial numbers the registrations and deregistrations that one run of one node serves. Peers can order two of them
// exactly, whereas the times that they estimate err by the delays of messages. 0 is unknown, as from an older node.
type Serial uint64

// countBits is the width of a Serial's counter. The bits above it identify the run of the node.
const countBits = 40

// firstSerial returns the Serial from which a run of a node counts.
func firstSerial(self string, startedAt time.Time) Serial {
	h := fnv.New64a()
	fmt.Fprint(h, startedAt.UnixNano(), self)
	return Serial(h.Sum64() << countBits)
}

// before reports whether the same run of a node issued both, and s first.
func (s Serial) before(other Serial) bool { return s < other && s.sameRun(other) }

// sameRun reports whether the same run of a node issued both.
func (s Serial) sameRun(other Serial) bool { return s != 0 && s>>countBits == other>>countBits }

// nextSerial issues a Serial.
func (r *Registry) nextSerial() Serial {
	r.lastSerial++
	return r.lastSerial
}
