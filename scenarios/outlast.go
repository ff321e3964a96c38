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

// OutlastingTimers returns the scenario with a length that outlasts the clients' lease and a system's timers, as far as
// its faults start them. restart is how long a node takes to boot. The length stays if the scenario sets it. The
// omissions name each timer that is started, and say whether its effect may still come.
func (s Scenario) OutlastingTimers(timers []run.Timer, restart time.Duration) (_ Scenario, omitted []run.Omission) {
	if s.Cluster.AsNacos {
		restart = max(restart, facts.NacosRestart)
	}
	started := s.startedTimers(timers, restart)
	for _, t := range started {
		longer := s.outlasting(t)
		if s.open.lasts && t.Length <= longestAwaitedTimer && longer.CheckSize() == nil {
			s = longer
		}
	}
	// Nobody has chosen the length of such a run, or relies on a figure of it.
	isOfMuster := s.IsBuiltIn() || s.IsReproducer()
	keepsLength := isOfMuster && !s.HasObjectives()
	isQuiet := keepsLength
	for _, t := range started {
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
			o.Why = "the run outlasts it"
			o.OfDefault = true
		}
		omitted = append(omitted, o)
	}
	return s, omitted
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

// startedTimers returns those of some timers, and the lease, that the faults start. The latest comes first, and stands
// for all that have its effect.
func (s Scenario) startedTimers(timers []run.Timer, restart time.Duration) []startedTimer {
	var started []startedTimer
	for i, timer := range append(slices.Clip(timers), s.leaseTimer()) {
		starts, isStarted := s.timerStarts(timer, restart)
		if !isStarted || timer.Length == 0 {
			continue
		}
		started = append(started, startedTimer{
			Timer: timer, isLease: i == len(timers),
			due:  starts.From + timer.Length - s.recovery(), // it may run from a message before the fault
			seen: starts.To + timer.Length + s.rollCallWait(),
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
	endsEarly := s.Lasts < t.seen
	stopsEarly := 0 < s.Load.Stop && s.Load.Stop < t.seen && s.objectivesNeedCalls()
	if !endsEarly && !stopsEarly {
		return ""
	}
	what, at := "the run ends", s.Lasts
	if !endsEarly {
		what, at = "the clients stop", s.Load.Stop
	}
	why := fmt.Sprintf("%s %s after the last step", what, words.Bound(max(at-s.lastFault(), 0).Round(time.Second)))

	free := s
	free.open.stop = true
	enough := free.outlasting(t)
	if enough.CheckSize() != nil {
		return why + "; with this load, a run that shows it would be too large"
	}
	var edits []string
	set := func(field string, value time.Duration) {
		edits = append(edits, fmt.Sprintf("%s to %ds", field, (value+time.Second-1)/time.Second))
	}
	if enough.Lasts > s.Lasts {
		set("lasts", enough.Lasts)
	}
	followsLasts := s.open.stop && len(edits) > 0
	if stopsEarly && !followsLasts {
		set("load.stop", enough.Load.Stop)
	}
	return why + "; to see that, set " + words.ListOf(edits)
}

// objectivesNeedCalls reports whether an objective can be missed only while muster's clients call.
func (s Scenario) objectivesNeedCalls() bool {
	o := s.loosestObjectives()
	ofCalls := o.FailedCalls != nil || cmp.Or(o.WriteOutage, o.ReadOutage, o.ChangeDelay) != nil
	return ofCalls && !s.Applications.Any()
}

// outlasting returns the scenario with the time to see a timer's effect, and for the clients to repair it. They keep
// calling until then if an objective depends on that, unless the file says when they stop.
func (s Scenario) outlasting(t startedTimer) Scenario {
	end := t.seen + s.recovery()
	if s.objectivesNeedCalls() && s.open.stop && s.Load.Stop > 0 {
		s.Load.Stop = max(s.Load.Stop, end)
		end += s.quiet()
	}
	s.Lasts = max(s.Lasts, end)
	return s
}
