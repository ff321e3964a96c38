package reduce

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"muster/model"
	"muster/model/minimize"
	"muster/scenarios"
)

// WithoutLastFault returns the scenario without its last fault, silence or outage, and a description of that. The
// description is empty if there is none.
func WithoutLastFault(s scenarios.Scenario) (scenarios.Scenario, string) {
	for i, step := range slices.Backward(s.Plan) {
		if !step.Fault.Kind.Ends() {
			isIdle := idleRemedies()
			s.Plan = slices.DeleteFunc(minimize.Without(s.Plan, i, i+1), func(later scenarios.Step) bool {
				return isIdle(later.Fault)
			})
			return s, fmt.Sprintf("%s at %v", step.Fault.Kind, step.At)
		}
	}
	for fewer, what := range WithoutEachPause(s) {
		return fewer, what
	}
	return s, ""
}

// WithoutEachPause yields the scenario without each silence and then each outage, from the last, with a description of
// what it lacks.
func WithoutEachPause(s scenarios.Scenario) iter.Seq2[scenarios.Scenario, string] {
	return func(yield func(scenarios.Scenario, string) bool) {
		for i, silence := range slices.Backward(s.Load.Silences) {
			if !yield(withLoad(s, func(l *model.Load) { l.Silences = slices.Delete(l.Silences, i, i+1) }),
				fmt.Sprintf("the silence of client %d %s", silence.Client, during(silence.From, silence.For))) {
				return
			}
		}
		for i, outage := range slices.Backward(s.Load.Outages) {
			if !yield(withLoad(s, func(l *model.Load) { l.Outages = slices.Delete(l.Outages, i, i+1) }),
				fmt.Sprintf("the outage of server %d %s", outage.Server, during(outage.From, outage.For))) {
				return
			}
		}
	}
}

// during describes the time of a silence or an outage. One that lasts 0 has no end.
func during(from, lasts time.Duration) string {
	if lasts == 0 {
		return fmt.Sprintf("from %v on", from)
	}
	return fmt.Sprintf("from %v to %v", from, from+lasts)
}

// CalmEndings returns variants of the scenario with increasingly long final periods in which clients do not write. A
// violation can show at once, but a property may need such a period to hold.
func CalmEndings(s scenarios.Scenario) []scenarios.Scenario {
	var longer []scenarios.Scenario
	for _, calm := range []time.Duration{8 * time.Second, 32 * time.Second} {
		ending := withLoad(s, func(l *model.Load) { l.Stop = cmp.Or(l.Stop, s.Lasts) })
		ending.Lasts += calm
		longer = append(longer, ending)
	}
	return longer
}
