package scenarios

import (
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
			if slices.Contains(wrongClocks, setUp) { // a clock needs no writes
				episode.Lead = 0
			}
			if setUp != AbsentNode && episode.trigger().restarts { // its nodes are back sooner
				episode.Lasts = 4 * time.Second
			}
			series = append(series, episode)
		}
	}
	return series
}

// The default load of a scenario with episodes is lighter. Its many faults still meet enough calls.
const (
	episodeOperationsPerSecond = 25
	episodeObserveInterval     = time.Second
)

// withEpisodes returns the scenario with a series of episodes after its plan and a roll call. Their faults are
// optional, because a slow system may have no leader yet when the next one begins.
func withEpisodes(s Scenario, series ...Episode) Scenario {
	const pause = 4 * time.Second
	s = withDefaults(s)
	if s.Load.OperationsPerSecond == defaultLoad().OperationsPerSecond {
		s.Load.OperationsPerSecond = episodeOperationsPerSecond
		s.Load.ObserveInterval = episodeObserveInterval
	}
	from := s.heldUntil(s.Plan[len(s.Plan)-1])
	for _, episode := range series {
		steps := episode.Plan(from)
		steps[0].Episode = episode.String()
		for _, step := range steps {
			step.Fault.Optional = !step.Fault.Kind.Ends()
			s.Plan = append(s.Plan, step)
		}
		from = s.lastFault() + pause
	}
	return s
}

// WithoutEpisodes returns a scenario of the catalog with only its first act, under the full load. It returns any other
// as it is.
func (s Scenario) WithoutEpisodes() Scenario {
	first := slices.IndexFunc(s.Plan, func(step Step) bool { return step.Episode != "" })
	if first < 0 || !s.IsBuiltIn() {
		return s
	}
	s.Plan = slices.Clone(s.Plan[:first])
	l := &s.Load
	if l.OperationsPerSecond == episodeOperationsPerSecond && l.ObserveInterval == episodeObserveInterval {
		l.OperationsPerSecond = defaultLoad().OperationsPerSecond
		l.ObserveInterval = defaultLoad().ObserveInterval
	}
	return s.scheduled(allTimes)
}
