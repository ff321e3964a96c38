package timings

import (
	"fmt"
	"slices"
	"time"

	"muster/model/run"
	"muster/model/timing"
	"muster/scenarios"
)

// Experiment is a scenario that is run to be timed.
type Experiment struct {
	// Name is also the name of its scenario.
	Name string
	// Claim says what it times.
	Claim string
	// Profile is the nodes' profile.
	Profile scenarios.Profile
	// scenario returns the scenario with its schedule delayed by shift.
	scenario func(shift time.Duration) scenarios.Scenario
	// measure reads the figures of a run.
	measure func(*observed, *meter)
}

// Consecutive seeds shift the schedule by shiftStep, modulo shiftLimit, which is the period of some node timers.
const (
	shiftLimit = 5 * time.Second
	shiftStep  = 1618 * time.Millisecond
)

// Scenario returns the scenario for a seed. The seed shifts the schedule, so that faults meet the nodes' timers at
// different phases.
func (e Experiment) Scenario(seed uint64) scenarios.Scenario {
	s := e.scenario(time.Duration(seed%1000) * shiftStep % shiftLimit)
	s.Name, s.Claim, s.Command, s.Profiles = e.Name, e.Claim, "timings", []scenarios.Profile{e.Profile}
	s.Source = "The timing experiments with a real Nacos cluster: " + measured().Source
	s.Cluster = scenarios.Nodes(nodes)
	if e.Profile == scenarios.Nacos1 {
		s.Cluster.Arguments = []string{"--profile", string(e.Profile)}
	}
	return s
}

// nodes is the cluster size, as in the real measurements.
const nodes = 3

// Measure returns the samples of one run. It fails if the run was interrupted or a fault was skipped.
func (e Experiment) Measure(folder run.Folder) (map[timing.Key]timing.Samples, error) {
	seen, err := observe(folder)
	if err != nil {
		return nil, fmt.Errorf("measuring %s: %w", folder, err)
	}
	m := &meter{experiment: e.Name, samples: map[timing.Key]timing.Samples{}}
	e.measure(seen, m)
	return m.samples, nil
}

// Catalog returns all experiments.
func Catalog() []Experiment {
	return slices.Concat(
		[]Experiment{visibility(), expiry(), killLeader()},
		isolations(), links(),
		[]Experiment{pause(), restartOne(), restartAll()}, pushes(), nacos1Experiments(),
	)
}

// meter collects samples.
type meter struct {
	experiment string
	samples    map[timing.Key]timing.Samples
}

// lag is the time until an event, if it came.
type lag struct {
	after time.Duration
	came  bool
}

// and returns the time until both events.
func (l lag) and(other lag) lag { return lag{max(l.after, other.after), l.came && other.came} }

// took records a lag in seconds, or that the event never came.
func (m *meter) took(quantity, at string, l lag) {
	if l.came {
		m.counted(quantity, at, float64(l.after.Round(time.Millisecond))/float64(time.Second))
		return
	}
	m.add(quantity, at, timing.Samples{Never: 1})
}

func (m *meter) counted(quantity, at string, value float64) {
	m.add(quantity, at, timing.Samples{Values: []float64{value}})
}

func (m *meter) add(quantity, at string, samples timing.Samples) {
	Merge(m.samples, map[timing.Key]timing.Samples{{Experiment: m.experiment, Quantity: quantity, At: at}: samples})
}
