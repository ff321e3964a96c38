package scenarios

import (
	"cmp"
	"reflect"
	"slices"
	"time"
)

// The catalog crosses the set-ups with the triggers. Each pair is a second act of the scenario whose claim it tests.
// Its plan stays the first act, on a fresh cluster:
//
//	plan   |=====|<- bound ->| roll call |==| |==| |==|<- bound ->| roll call
//	                                      a series of episodes

// wrongClocks are the set-ups of clocks.
var wrongClocks = []SetUp{ClockBack, ClockFrozen, ClockForward, ClockDrifting}

// cross returns a short episode for each pair of a set-up and a trigger.
func cross(setUps []SetUp, triggers ...Trigger) (series []Episode) {
	// The lead lets writes pile up. The rest outlasts an election, so that the next leader accepts writes too.
	const lead, lasts = 3 * time.Second, 7 * time.Second
	for _, trigger := range triggers {
		for _, setUp := range setUps {
			episode := Episode{SetUp: setUp, Trigger: trigger, Lead: lead, Lasts: lasts}
			if setUp != AbsentNode && episode.trigger().restarts { // its nodes are back sooner
				episode.Lasts = 4 * time.Second
			}
			series = append(series, episode)
		}
	}
	return series
}

// withEpisodes returns the scenario with a series of episodes after its plan and a roll call. Their faults are
// optional, because a slow system may have no leader yet when the next one begins.
func withEpisodes(s Scenario, series ...Episode) Scenario {
	const pause = 4 * time.Second
	s = withDefaults(s)
	// So many faults meet enough calls at a lower rate.
	s.Load.OperationsPerSecond = min(s.Load.OperationsPerSecond, 25)
	s.Load.ObserveInterval = max(s.Load.ObserveInterval, time.Second)
	from := s.heldUntil(s.Plan[len(s.Plan)-1])
	for _, episode := range series {
		for _, step := range episode.Plan(from) {
			step.Fault.Optional = !step.Fault.Kind.Ends()
			s.Plan = append(s.Plan, step)
		}
		from = s.lastFault() + pause
	}
	return s
}

// WithoutEpisodes returns a scenario of the catalog with only its first act. It returns any other as it is.
func (s Scenario) WithoutEpisodes() Scenario {
	first := slices.IndexFunc(s.Plan, func(step Step) bool { return step.Fault.Optional })
	if first < 0 || !s.IsBuiltIn() {
		return s
	}
	if original, err := Find(cmp.Or(s.CopyOf, s.Name)); err != nil || !reflect.DeepEqual(original.Plan, s.Plan) {
		return s
	}
	s.Plan = slices.Clone(s.Plan[:first])
	return s.scheduled(allTimes)
}
