package scenarios

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
	"muster/model/spelling"
)

// Draw generates a plan from the run's seed: kinds, times, targets, strength and duration. Like TigerBeetle's simulator
// it has a safety phase, in which anything may break, and then a liveness phase without faults.
type Draw struct {
	// From is the earliest time of a fault. All faults still in force at Until are undone then.
	From  time.Duration `json:"from_ns"`
	Until time.Duration `json:"until_ns"`
	// Kinds are the candidates. At most one fault of each family is in force at a time.
	Kinds []run.Kind `json:"kinds"`
	// Stretch is Planner.Stretch.
	Stretch int `json:"stretch,omitempty"`
}

// DrawFault generates a fault as a Draw does. It returns false if a Draw does not support the kind.
func DrawFault(kind run.Kind, random *rand.Rand) (Fault, bool) {
	if !slices.Contains(drawKinds(), kind) {
		return Fault{}, false
	}
	row, _ := drawingOf(kind)
	return row.fault(aim{Rand: random, role: Any}), true
}

// drawKinds returns the kinds that a Draw supports, sorted. It omits changes of membership, which need another cluster,
// and incidents, which need other expectations.
func drawKinds() (kinds []run.Kind) {
	for _, d := range drawings {
		if d.kind.Family() != run.MembershipFamily && d.class != incident {
			kinds = append(kinds, d.kind)
		}
	}
	slices.Sort(kinds)
	return kinds
}

// validate checks a draw against the run's length.
func (d Draw) validate(lasts time.Duration) error {
	if d.From < 0 || d.Until <= d.From || d.Until >= lasts {
		return fmt.Errorf("draw from %v until %v: must be a non-empty interval within the run's %v",
			d.From, d.Until, lasts)
	}
	if d.Stretch < 0 {
		return fmt.Errorf("draw: stretch must be 0 or more, got %d", d.Stretch)
	}
	if len(d.Kinds) == 0 {
		return fmt.Errorf("draw must name at least one kind of fault")
	}
	supported := drawKinds()
	for _, kind := range d.Kinds {
		if !kind.Known() {
			return fmt.Errorf("cannot draw faults of kind %q: %s", kind, spelling.Hint(kind, supported))
		}
		if !slices.Contains(supported, kind) {
			return fmt.Errorf("cannot draw faults of kind %q; choose from %v", kind, supported)
		}
	}
	return nil
}

// withDrawnPlan returns the scenario with its Draw, if any, replaced by the plan for a seed.
func (s Scenario) withDrawnPlan(seed uint64) Scenario {
	if s.Draw == nil {
		return s
	}
	p := Planner{
		Random: Stream(seed, s.Name, "plan"), Kinds: s.Draw.Kinds, Nodes: s.Cluster.Nodes, Until: s.Draw.Until,
		Stretch: s.Draw.Stretch,
	}
	ending := s.partialEnding(Stream(seed, s.Name, "partial partition"))
	if len(ending) > 0 {
		p.Until = ending[0].At
	}
	s.Plan = append(p.Finish(s.Draw.From), ending...)
	s.Draw = nil
	if s.Harsh && s.IsBuiltIn() && run.AnyHas(s.Plan.Kinds(), run.DelaysPackets) {
		s.Cluster.Settings = nil // with the smallest sizes, a message for each client would outlast the bounds
	}
	for i := range s.Plan { // a random fault may hit a link without traffic, or a node that is down
		s.Plan[i].Fault.Optional = !s.Plan[i].Fault.Kind.Ends()
	}
	return s
}

// One in partialEvery plans of a Draw ends with a partial partition.
const partialEvery = 5

// partialEnding returns the last steps of such a plan, and nil for any other. Each step restarts the cluster's time to
// adapt, so the partition is the only fault. It lasts for that bound and two writes, or else for the whole Draw.
func (s Scenario) partialEnding(random *rand.Rand) Plan {
	if random.IntN(partialEvery) > 0 {
		return nil
	}
	d := s.Draw
	isListed := func(kind run.Kind) bool { return slices.Contains(d.Kinds, kind) }
	cut, possible := DrawPartialPartition(random, s.Cluster.Nodes, Any, isListed)
	if !possible {
		return nil
	}
	// The plans of stored seeds depend on this length, so it does not follow the steady calls.
	bounds, poll := s.Bounds.OrDefaults(), max(s.Load.ObserveInterval, 2*time.Second)
	length := s.slowed(s.recovery()) + 2*(s.slowed(max(bounds.Sync, bounds.Push))+time.Second) + 3*poll
	return Plan{At(max(d.From, d.Until-length), cut), At(d.Until, Heal())}
}
