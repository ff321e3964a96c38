package simulated

import (
	"context"
	"fmt"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

// clockFaults implements the clock faults.
var clockFaults = map[run.Kind]translation{
	run.KindClockOffset: {
		evidence: skews,
		each: func(_ context.Context, _ *Stage, now *injected, m *sim.Machine) error {
			m.Clock().Offset(now.injection.Offset)
			return nil
		},
	},
	run.KindClockJump: {evidence: skews, each: func(_ context.Context, _ *Stage, now *injected, m *sim.Machine) error {
		m.Clock().Jump(now.injection.Offset)
		return nil
	}},
	run.KindClockDrift: {evidence: skews, each: func(_ context.Context, _ *Stage, now *injected, m *sim.Machine) error {
		return m.Clock().Drift(now.injection.Drift)
	}},
	run.KindClockFreeze: {evidence: skews, each: func(_ context.Context, _ *Stage, _ *injected, m *sim.Machine) error {
		m.Clock().Freeze()
		return nil
	}},
	run.KindClockStrobe: {
		evidence: hits("%d clocks jumped back and forth"),
		each: func(_ context.Context, _ *Stage, now *injected, m *sim.Machine) error {
			if err := m.Clock().Strobe(now.injection.Offset, now.injection.Period/2); err != nil {
				return err
			}
			if m.Clock().Skew() != 0 {
				now.hits++
			}
			return nil
		},
	},
	run.KindClockReset: {evidence: skews, each: func(_ context.Context, _ *Stage, _ *injected, m *sim.Machine) error {
		m.Clock().Reset()
		return nil
	}},
}

// skews reports the skew of each target's clock.
func skews(s *Stage, now *injected) scenarios.Evidence {
	var found scenarios.Evidence
	for _, name := range now.injection.Machines {
		skew := s.world.Machine(name).Clock().Skew()
		found.HadEffect = found.HadEffect || skew != 0
		if found.Text != "" {
			found.Text += ", "
		}
		found.Text += fmt.Sprintf("the clock of %s was off by %v", name, skew)
	}
	return found
}
