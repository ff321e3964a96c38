package sim

import "muster/sim/random"

// Reseed changes all later randomness in place, as [Snapshot.Fork] does with another seed. It is for a world that
// cannot be forked, because its driver has state of its own. Seed keeps its result. Call Reseed between calls of Run.
func (w *World) Reseed(seed uint64) {
	original := w.options.Seed
	w.reseed(seed)
	w.options.Seed = original
	for _, m := range w.machines {
		if m.process != nil {
			m.process.Reseed()
		}
	}
}

// ReseedNetwork is like Reseed, but changes only the latencies and losses of later packets.
func (w *World) ReseedNetwork(seed uint64) { w.network.Reseed(random.New(seed)) }
