package scenarios

import (
	"crypto/sha256"
	"encoding/binary"
	"math/rand/v2"

	"muster/model/seeded"
)

// seeding is the source of a run's random choices. It includes the scenario's name, so that one seed gives different
// times in different scenarios.
type seeding struct {
	seed     uint64
	scenario string
}

// stream returns an independent random source for one purpose. Adding a fault to a plan does not change what the other
// faults draw.
func (s seeding) stream(purpose string) *rand.Rand {
	text := binary.LittleEndian.AppendUint64(nil, seeded.Salted(s.seed))
	sum := sha256.Sum256(append(text, s.scenario+"/"+purpose...))
	return rand.New(rand.NewPCG(binary.LittleEndian.Uint64(sum[:8]), binary.LittleEndian.Uint64(sum[8:16])))
}
