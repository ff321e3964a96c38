package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// A fault may start a timer whose effect comes long after the recovery. timer_starts.go says which faults do.
//
//	fault     |======|
//	timer     |------|<--------- Length --------->|
//	run     ---------------------------------------|- seen -|- recovery -|

// longestAwaitedTimer is the longest timer for whose end a run is made longer. No system's default is longer.
const longestAwaitedTimer = 20 * time.Minute

// outlastingTimers returns a file with a length that outlasts the clients' lease and a system's timers, as far as its
// faults start them.
func (s Scenario) outlastingTimers(on System) Scenario {
	for _, t := range s.startedTimers(on) {
		if longer := s.outlasting(t); !s.IsBuiltIn() && t.Length <= longestAwaitedTimer && longer.CheckSize() == nil {
			s = longer
		}
	}
	return s
}

// TimerOmissions names each timer that the faults of a scheduled scenario start, and says whether its effect may still
// come.
func (s Scenario) TimerOmissions(on System) (omitted []run.Omission) {
	// Nobody has chosen the length of such a run, or relies on a figure of it.
	isOfMuster := s.IsBuiltIn() || s.IsReproducer()
	keepsLength := isOfMuster && !s.HasObjectives()
	isQuiet := keepsLength
	for _, t := range s.startedTimers(on) {
		o := run.Omission{Kind: run.MayCome, What: t.String(), Why: s.whyUnseen(t), Due: t.due, OfDefault: isQuiet}
		if t.Shorter != "" {
			o.Shorter = t.Setting + "=" + t.Shorter
		}
		switch {
		case o.Why != "" && keepsLength: // one reason for all, so that an overview needs one line
			o.Why = "built-in scenarios and reproducers keep their length; to see that, raise lasts in a copy"
		case o.Why != "":
			isQuiet = true // the remedy for the latest timer covers the others
		case t.isLease:
			continue
		default:
			o.Kind = run.Outlasted
			o.Why = "the run was long enough to show that"
			o.OfDefault = true
		}
		omitted = append(omitted, o)
	}
	return omitted
}

// startedTimer is a timer that a fault starts.
type startedTimer struct {
	run.Timer
	// due is the earliest time of its effect, and seen the time by which observers have seen the latest.
	due, seen time.Duration
	isLease   bool
}

func (t startedTimer) String() string {
	text := fmt.Sprintf("%s, up to %s after a fault", t.Effect, words.Bound(t.Length))
	if t.Setting != "" {
		text += ", as set by " + t.Setting
	}
	return text
}

// startedTimers returns those of a system's timers, and the lease, that the faults start. The latest comes first,
// and stands for all that have its effect.
func (s Scenario) startedTimers(on System) []startedTimer {
	timers := on.Timers
	restart := on.Boot
	if s.Cluster.AsNacos {
		restart = max(restart, facts.NacosRestart)
	}
	var started []startedTimer
	for i, timer := range append(slices.Clip(timers), s.leaseTimer()) {
		starts, isStarted := s.timerStarts(timer, restart)
		if !isStarted || timer.Length == 0 {
			continue
		}
		started = append(started, startedTimer{
			Timer: timer, isLease: i == len(timers),
			due:  starts.From + timer.Length - s.recovery(), // it may run from a message before the fault
			seen: starts.To + timer.Length + s.slowed(s.Bounds.OrDefaults().Sync) + 2*s.Load.ObserveInterval,
		})
	}
	slices.SortStableFunc(started, func(a, b startedTimer) int { return cmp.Compare(b.seen, a.seen) })
	var distinct []startedTimer
	for _, t := range started {
		if i := slices.IndexFunc(distinct, func(later startedTimer) bool { return later.Effect == t.Effect }); i >= 0 {
			distinct[i].due = min(distinct[i].due, t.due)
		} else {
			distinct = append(distinct, t)
		}
	}
	return distinct
}

// leaseTimer returns the lease of muster's clients. It ends if they cannot renew it. Objectives also count the leases
// that end wrongly, or late because a node has taken them over, which any outage may cause.
func (s Scenario) leaseTimer() (lease run.Timer) {
	awaitsItself := s.Applications.Any() && !s.HasObjectives()
	if !s.Load.Registers(true) || awaitsItself {
		return lease
	}
	lease = run.Timer{Length: s.lease(), Effect: "a lease that was not renewed ends", StartedBy: run.AnyOutage}
	if s.Load.Lease > 0 && s.Load.Protocol != model.GRPC {
		lease.Setting = "load.lease"
	}
	if !s.HasObjectives() {
		lease.StartedBy = run.ClientsCut
		lease.MinFault = lease.Length
		lease.FromStart = true
	}
	return lease
}

// whyUnseen says why the run cannot show a timer's effect, and which change would. It is empty if the run shows it.
func (s Scenario) whyUnseen(t startedTimer) string {
	if s.Lasts >= t.seen {
		return ""
	}
	left := max(s.Lasts-s.lastFault(), 0).Round(time.Second)
	why := fmt.Sprintf("the run ends %s after the last step", words.Bound(left))
	enough := s.outlasting(t)
	if enough.CheckSize() != nil {
		return why + "; with this load, a run that shows it would be too large"
	}
	return fmt.Sprintf("%s; to see that, set lasts to %ds", why, (enough.Lasts+time.Second-1)/time.Second)
}

// outlasting returns the scenario with the time to see a timer's effect, and for the clients to repair it.
func (s Scenario) outlasting(t startedTimer) Scenario {
	s.Lasts = max(s.Lasts, t.seen+s.recovery())
	return s
}
