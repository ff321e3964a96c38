package scenarios

import (
	"errors"
	"math"
	"math/bits"
	"slices"
	"time"

	"muster/model/run"
)

// What clients experience depends on when a fault comes, relative to the server's periodic tasks and to their own
// heartbeats. So the seed of a run with objectives chooses both phases, and the written time chooses neither:
//
//	periodic task   |                       |                       |
//	seed                                    1  5  3  7  2  6  4  8
//	first step                   ^ written  ^--------------------^ moved

// shortPeriod covers the periodic tasks that all systems have, such as checks of leases, and the observers' polls.
const shortPeriod = 5 * time.Second

// IsReproducer reports whether the scenario is a complete file with a seed, as those that explore and shrink write. It
// must repeat one run, so it gets none of the defaults for objectives.
func (s Scenario) IsReproducer() bool { return !s.open.any && s.Seed != nil }

// WithPhases returns a scenario with objectives with a ShiftWithin for a system whose longest periodic task has a
// period, which may be 0. If the seeds cannot move its plan, the omission says why.
func (s Scenario) WithPhases(period time.Duration) (_ Scenario, omitted []run.Omission) {
	if !s.HasObjectives() {
		return s, nil
	}
	var why string
	switch {
	case s.Varied.Sets("shift"): // the user scans the phases
	case s.Shift != nil:
		why = "the scenario sets shift"
	case s.disturbsStart():
		why = "a fault begins before the clients start, so a later plan would make it longer"
		s.Shift = new(time.Duration(0))
		s.ShiftWithin = 0
	case s.ShiftWithin > 0:
	case s.IsReproducer():
		why = "a complete file with a seed repeats one run; remove the seed"
	default:
		s.ShiftWithin = max(shortPeriod, (period+shortPeriod-1)/shortPeriod*shortPeriod)
	}
	if why == "" {
		return s, nil
	}
	return s, []run.Omission{{Kind: run.NotTried, What: "other moments for the plan", Why: why}}
}

// shiftProblems returns what is wrong with Shift and ShiftWithin.
func (s Scenario) shiftProblems() []problem {
	switch {
	case s.ShiftWithin < 0:
		return []problem{{"shift_within", errors.New("shift_within must be above 0")}}
	case s.Shift == nil:
	case *s.Shift < 0:
		return []problem{{"shift", errors.New("shift must be 0 or more; to begin earlier, write earlier times")}}
	case s.ShiftWithin > 0:
		return []problem{{"shift", errors.New("shift and shift_within cannot both be set")}}
	}
	return nil
}

// inPhase returns the scenario with its times moved and its heartbeats spread, as for a seed. The plan must have been
// drawn. The result has a Shift of 0, so a file that is saved from it stays in place. The phase is nil unless the seed
// has chosen one.
func (s Scenario) inPhase(seed uint64) (_ Scenario, phase *run.Phase) {
	if s.Shift == nil && s.ShiftWithin == 0 {
		return s, nil
	}
	position := positionOf(seed)
	var shift time.Duration
	reference := s.Load.WarmUp // the time against which heartbeats get their phase
	if first, exists := s.firstEvent(); s.Shift != nil {
		shift = *s.Shift
	} else if exists {
		offset := offsetIn(s.ShiftWithin, position)
		shift = modulo(offset-first, s.ShiftWithin)
		reference = first + shift
		phase = &run.Phase{Part: int(position * run.Phases), Period: s.ShiftWithin, Shift: shift}
		if s.ShiftWithin%shortPeriod == 0 { // the server's checks of heartbeats have a short period
			position = float64(offset%shortPeriod) / float64(shortPeriod)
		}
	}
	if l := &s.Load; l.HeartbeatPhase == 0 && l.EphemeralClients > 0 && l.BeatInterval > 0 {
		// With this factor, eight seeds form the lattice that covers all pairs of the two phases most evenly.
		const factor = 5
		offset := reference + fractionOf(l.BeatInterval, factor*position)
		l.HeartbeatPhase = l.BeatInterval - modulo(-offset, l.BeatInterval) // never 0
	}
	s = s.delayed(shift)
	s.Shift = new(time.Duration(0))
	s.ShiftWithin = 0
	return s, phase
}

// positionOf returns a number from 0 to below 1 for a seed. Seeds from 1 give 0, 1/2, 1/4, 3/4, 1/8 and so on. Any
// 2^n consecutive seeds give one number in each of 2^n equal parts of the range.
func positionOf(seed uint64) float64 { return float64(bits.Reverse32(uint32(seed-1))) / (1 << 32) }

// offsetIn returns the time at a position in a period, or slightly later. Eighths of 10 s would meet a task of 5 s in
// only four phases, and eighths of 40 s in one. So each repetition of those phases moves by an eighth of 5 s.
func offsetIn(period time.Duration, position float64) time.Duration {
	multiple := max(period/shortPeriod, 1)
	repetitions := min(multiple&-multiple, run.Phases) // the greatest common divisor, as Phases is a power of two
	repetition := time.Duration(position * float64(repetitions))
	return fractionOf(period, position) + repetition*shortPeriod/run.Phases
}

func fractionOf(whole time.Duration, fraction float64) time.Duration {
	return time.Duration(math.Round(float64(whole) * fraction)).Truncate(time.Millisecond)
}

// modulo returns a time from 0 to below period.
func modulo(t, period time.Duration) time.Duration { return (t%period + period) % period }

// moves reports whether a time moves with the plan. Those of the warm-up belong to the start of the cluster.
func (s Scenario) moves(t time.Duration) bool { return t > 0 && t >= s.Load.WarmUp }

// disturbsStart reports whether a fault begins in the warm-up and ends after it. A shift would make it longer.
func (s Scenario) disturbsStart() bool {
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		if s.moves(step.At) {
			break
		}
		if until, stays := undoneAt(i); !stays && s.moves(until) {
			return true
		}
	}
	return false
}

// firstEvent returns the time of the first step that moves. Without one, it returns that of the load's first event.
func (s Scenario) firstEvent() (first time.Duration, exists bool) {
	for _, step := range s.Plan {
		if s.moves(step.At) {
			return step.At, true
		}
	}
	for _, t := range s.loadEvents() {
		isEarlier := !exists || *t < first
		if s.moves(*t) && isEarlier {
			first = *t
			exists = true
		}
	}
	return first, exists
}

// loadEvents returns the times at which the load makes a client act differently. It first copies the lists that have
// them, so that the caller may change them.
func (s *Scenario) loadEvents() []*time.Duration {
	l := &s.Load
	times := []*time.Duration{
		&l.Variety.CanaryAt, &l.Variety.QuietFrom, &l.StoreFeatures.RemoveAt, &l.StoreFeatures.LoginsAt,
	}
	l.Silences = slices.Clone(l.Silences)
	for i := range l.Silences {
		times = append(times, &l.Silences[i].From)
	}
	l.Outages = slices.Clone(l.Outages)
	for i := range l.Outages {
		times = append(times, &l.Outages[i].From)
	}
	l.Scripted = slices.Clone(l.Scripted)
	for i := range l.Scripted {
		actions := slices.Clone(l.Scripted[i].Actions)
		l.Scripted[i].Actions = actions
		for j := range actions {
			times = append(times, &actions[j].At, &actions[j].Until)
		}
	}
	return times
}

// delayed returns the scenario with all that follows the warm-up later by a time.
func (s Scenario) delayed(by time.Duration) Scenario {
	times := append(s.loadEvents(), &s.Load.Stop, &s.Lasts)
	s.Plan = slices.Clone(s.Plan)
	for i := range s.Plan {
		times = append(times, &s.Plan[i].At)
	}
	s.Load.RollCalls = slices.Clone(s.Load.RollCalls)
	for i := range s.Load.RollCalls {
		times = append(times, &s.Load.RollCalls[i].From)
	}
	s.Load.Lulls = slices.Clone(s.Load.Lulls)
	for i := range s.Load.Lulls {
		times = append(times, &s.Load.Lulls[i].From)
	}
	for _, t := range times {
		if s.moves(*t) {
			*t += by
		}
	}
	return s
}
