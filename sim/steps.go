package sim

import (
	"bytes"
	"cmp"
	"slices"
	"time"
)

// ProbeStep is the code that a program ran from one wake-up until it blocked again.
type ProbeStep struct {
	At      time.Duration
	Machine string
	// Probes holds indexes into Probes.Lines, in ascending order. Do not modify it.
	Probes []int32
}

// WithSteps returns a program with probes whose worlds record its [World.Steps]. That costs memory for every wake-up,
// and does not change the trace.
func (p Program) WithSteps() Program {
	p.stepped = true
	return p
}

// Steps returns the steps of a program from WithSteps that reached a probe, in order of time. It is valid when
// [World.Hits] is, and forks inherit them in the same way.
func (w *World) Steps(p Program) []ProbeStep {
	for _, m := range w.machines {
		m.scanProbes()
	}
	steps := slices.Clone(w.hits.of(p.Probes()).steps)
	slices.SortStableFunc(steps, func(a, b ProbeStep) int { return cmp.Compare(a.At, b.At) })
	return steps
}

// takeStep returns the process's last step, and clears its flags.
func (m *Machine) takeStep(flags []byte) ProbeStep {
	step := ProbeStep{m.scanning.ran, m.name, make([]int32, m.scanning.set)}
	probe := 0
	for i := range step.Probes {
		probe += bytes.IndexByte(flags[probe:], 1)
		step.Probes[i], flags[probe] = int32(probe), 0
	}
	m.scanning.set = 0
	return step
}
