package scenarios

import (
	"regexp"
	"slices"
	"time"

	"muster/model/run"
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
// optional, because a slow system may have no leader yet when the next one begins. The scenario's claim must end with
// what they test; see claimOfEpisodes.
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

// firstAct returns the steps before the first episode.
func (s Scenario) firstAct() Plan {
	first := slices.IndexFunc(s.Plan, beginsEpisode)
	if first < 0 || !s.IsBuiltIn() {
		return s.Plan
	}
	return s.Plan[:first]
}

func beginsEpisode(step Step) bool { return step.Episode != "" }

// Episodes returns the steps of each episode of a built-in scenario. Any other scenario has none.
func (s Scenario) Episodes() (all []Plan) {
	for _, step := range s.Plan[len(s.firstAct()):] {
		if beginsEpisode(step) {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], step)
	}
	return all
}

// WithoutEpisodes returns a built-in scenario with only its first act; see [Scenario.OnlyEpisodes].
func (s Scenario) WithoutEpisodes() Scenario {
	return s.OnlyEpisodes(func(Plan) bool { return false }, 0)
}

// OnlyEpisodes returns a built-in scenario with the episodes that keeps accepts. Each of their steps that starts nodes
// gets the further time restart. If an episode is left out, the scenario claims only what its first act tests. Without
// any, it has the full load.
func (s Scenario) OnlyEpisodes(keeps func(Plan) bool, restart time.Duration) Scenario {
	episodes := s.Episodes()
	plan := slices.Clone(s.firstAct())
	var shift time.Duration
	for i, episode := range episodes {
		if !keeps(episode) {
			s.Claim = claimOfFirstAct(s.Claim)
			shift -= episodes[min(i+1, len(episodes)-1)][0].At - episode[0].At
			continue
		}
		for _, step := range episode {
			step.At += shift
			plan = append(plan, step)
			if step.Fault.Kind.Has(run.Boots) {
				shift += restart
			}
		}
	}
	if len(plan) == len(s.Plan) && shift == 0 {
		return s
	}
	s.Plan = plan
	l := &s.Load
	isLighter := l.OperationsPerSecond == episodeOperationsPerSecond && l.ObserveInterval == episodeObserveInterval
	if isLighter && !slices.ContainsFunc(plan, beginsEpisode) {
		l.OperationsPerSecond = defaultLoad().OperationsPerSecond
		l.ObserveInterval = defaultLoad().ObserveInterval
	}
	return s.scheduled(allTimes)
}

// claimOfEpisodes matches the part of a claim that a scenario's episodes test: all from its second sentence, or from
// ", also".
var claimOfEpisodes = regexp.MustCompile(`(\. |, also ).*`)

func claimOfFirstAct(claim string) string { return claimOfEpisodes.ReplaceAllString(claim, ".") }
