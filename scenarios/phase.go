package scenarios

import (
	"cmp"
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

// WithPhases returns a scenario that has objectives, or is from the catalog, with a ShiftWithin that covers the
// periodic tasks of a system. If the seeds cannot move the plan of one with objectives, the omission says why.
func (s Scenario) WithPhases(on System) (_ Scenario, omitted []run.Omission) {
	period := roundUp(max(on.Period, shortPeriod), shortPeriod)
	hasFaults := len(s.Plan) > 0 || s.Draw != nil
	switch {
	case on.IsRunning: // its tasks have no known phase
		return s, nil
	case s.HasObjectives():
	case s.open.moves && hasFaults && s.Shift == nil && !s.Applications.Any():
		// A task that muster does not know, and that is too rare for the bound, then comes late with half of the seeds.
		s.ShiftWithin = cmp.Or(s.ShiftWithin, roundUp(2*s.Bounds.OrDefaults().Converge, period))
		return s, nil
	default:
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
		s.ShiftWithin = period
	}
	if why == "" {
		return s, nil
	}
	return s, []run.Omission{{Kind: run.NotTried, What: "other moments for the plan", Why: why}}
}

func roundUp(t, unit time.Duration) time.Duration { return (t + unit - 1) / unit * unit }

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
	if s.IsBuiltIn() && s.Shift == nil && !s.HasObjectives() {
		return s.movedTo(position), nil
	}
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
	s = s.Delayed(s.Load.WarmUp, shift)
	s.Shift = new(time.Duration(0))
	s.ShiftWithin = 0
	return s, phase
}

// movedTo returns a scenario of the catalog with its faults at a position in ShiftWithin. At 0 they stay. A last fault
// that outlasts its bound also becomes longer, because it may start a periodic task itself. With these two factors,
// eight seeds spread its end evenly over ShiftWithin, and over the usual periods of tasks.
func (s Scenario) movedTo(position float64) Scenario {
	last := len(s.Plan) - 1
	if last > 0 && s.Plan[last].Fault.Kind.Ends() && s.Plan[last].At-s.Plan[last-1].end() > s.recovery() {
		within := cmp.Or((s.ShiftWithin / 3).Truncate(2*shortPeriod), s.ShiftWithin/3)
		s = s.Delayed(s.Plan[last].At, fractionOf(within, math.Mod(2*position, 1)))
	}
	s = s.Delayed(s.Load.WarmUp, offsetIn(s.ShiftWithin, position))
	s.ShiftWithin = 0
	s.open.moves = false
	return s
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
	events := s.Load
	events.WarmUp = 0
	events.Stop = 0
	events.Moved(func(t time.Duration) time.Duration {
		if isEarlier := !exists || t < first; s.moves(t) && isEarlier {
			first = t
			exists = true
		}
		return t
	})
	return first, exists
}

// Delayed returns the scenario with all from a moment on later by a time, except for the end of the warm-up.
func (s Scenario) Delayed(from, by time.Duration) Scenario {
	warmUp := s.Load.WarmUp
	s = s.Moved(func(t time.Duration) time.Duration {
		if t > 0 && t >= from {
			return t + by
		}
		return t
	})
	s.Load.WarmUp = warmUp
	return s
}

// Moved returns the scenario with each of its moments replaced; see [model.Load.Moved]. Unset times stay unset.
func (s Scenario) Moved(to func(time.Duration) time.Duration) Scenario {
	s.Load = s.Load.Moved(to)
	s.Plan = slices.Clone(s.Plan)
	for i, step := range s.Plan {
		s.Plan[i].At = to(step.At)
	}
	last := &s.open.derived
	for _, moment := range []*time.Duration{
		&s.Lasts, &last.lasts, &last.stop, &last.held, &last.steady.From, &s.open.writtenSteady.From,
	} {
		*moment = to(*moment)
	}
	return s
}
