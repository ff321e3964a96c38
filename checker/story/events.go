package story

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/model/run"
	"muster/model/words"
)

// event is a sentence about a fault, or about something that a node logged.
type event struct {
	Sentence
	// class is the noun by which events of its kind are counted: "election".
	class    string
	machines []string
	// during is when it may have had an effect.
	during span
	role   role
	// kind is that of a fault, and otherwise empty.
	kind run.Kind
}

// role says whether an event can explain a harm.
type role int

const (
	background role = iota
	// disturbance is a fault that had an effect.
	disturbance
	// stateChange is a node's replacing or losing its state.
	stateChange
)

// eventsOf returns the faults, operations, elections and restarts of a run, in order. For the nodes that watched
// selects, it adds where they got their state from.
func eventsOf(in Input, watched func(node string) bool) []event {
	all := slices.Concat(faultEvents(in), requestEvents(in), elections(in), voterEvents(in), nodeEvents(in, watched))
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.T, b.T) })
	return all
}

// loggedEvent returns the event that a node's log line reports. what follows the node's name.
func loggedEvent(e run.NodeEvent, class, what string) event {
	shown := fmt.Sprintf("%s logged %s at %s", e.Machine, e.Name, words.Seconds(e.T))
	if state := e.Text("state"); state != "" {
		shown += ": " + state
	}
	logged := stating(claim.Logged{Node: e.Machine, Event: e.Name, At: e.T, Did: what}, shown)
	h := event{sentence(e.T, "", logged), class, []string{e.Machine}, span{From: e.T, To: e.T}, stateChange, ""}
	if e.Name == run.EventRaftState {
		h.role = background
	}
	return h
}

// elections describes the changes of leader. A leader that a fault took down does not step down as well.
func elections(in Input) (all []event) {
	leader, leading := "", false
	var elected time.Duration
	for _, e := range in.Events {
		if e.Name == run.EventNodeStart && e.Machine == leader {
			leading = false
		}
		if e.Name != run.EventRaftState {
			continue
		}
		leads := e.Text("state") == "leader"
		switch {
		case leads && leader == "" && in.Run.Stage == "live" && e.Text("by") == "muster":
			// The first poll of a running cluster finds a leader that may have been elected long ago.
			all = append(all, loggedEvent(e, "election", "was the leader"))
		case leads && leader == "":
			all = append(all, loggedEvent(e, "election", "became leader"))
		case leads && leader != e.Machine:
			all = append(all, loggedEvent(e, "election", "was elected"))
		case leads:
			all = append(all, loggedEvent(e, "election", "was elected again"))
		case e.Machine == leader && leading && e.Text("state") != "shutdown" && !wentDown(in, leader, elected, e.T):
			all, leading = append(all, loggedEvent(e, "step-down", "stepped down")), false
		}
		if leads {
			leader, leading, elected = e.Machine, true, e.T
		}
	}
	return all
}

// voterEvents describes the changes of the voters that the cluster made without an operator.
func voterEvents(in Input) (all []event) {
	for _, change := range in.VoterChanges {
		var did []string
		if len(change.Lost) > 0 {
			did = append(did, "removed "+words.ListOf(change.Lost)+" from the voters")
		}
		if len(change.Gained) > 0 {
			did = append(did, "added "+words.ListOf(change.Gained)+" to the voters")
		}
		logged := run.NodeEvent{T: change.Logged, Machine: change.Leader, Name: run.EventRaftVoters}
		e := loggedEvent(logged, "voter change", words.ListOf(did))
		e.role, e.machines = background, slices.Concat(change.Lost, change.Gained)
		all = append(all, e)
	}
	return all
}

// wentDown reports whether a fault ended a node's program, or started it again, between two moments.
func wentDown(in Input, node string, from, to time.Duration) bool {
	return slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool {
		return s.HadEffect && from < s.At && s.At <= to && (s.Kind.NeedsBoot() || s.Kind.HasOnly(run.Boots)) &&
			slices.Contains(s.Machines, node)
	})
}

// nodeEvents describes the restarts that no step of the plan explains, the nodes that left Raft, and where watched
// nodes got their state.
func nodeEvents(in Input, watched func(node string) bool) (all []event) {
	started := map[string]time.Duration{}
	for _, e := range in.Events {
		switch {
		case e.Name == run.EventNodeStart:
			last, again := started[e.Machine]
			planned := func(s run.Injection) bool {
				began := cmp.Or(s.Began, s.At) // a step may wait until the node serves
				return s.Skipped == "" && last < began && began <= e.T && slices.Contains(s.Machines, e.Machine) &&
					slices.ContainsFunc(s.Kind.Undoes(), run.Kind.NeedsBoot)
			}
			started[e.Machine] = e.T
			if again && !slices.ContainsFunc(in.Plan.Injections, planned) {
				all = append(all, loggedEvent(e, "restart", "started again"))
			}
		case e.Name == run.EventRaftHalt:
			all = append(all, loggedEvent(e, "Raft halt", "left Raft after a failed append"))
		case !watched(e.Machine):
		case e.Name == run.EventRaftSnapshot && e.Text("state") == "restored":
			all = append(all, loggedEvent(e, "snapshot restore", "restored a snapshot"))
		case e.Name == run.EventRaftJoin:
			all = append(all, loggedEvent(e, "join", "joined the cluster with an empty data folder"))
		}
	}
	return all
}

// faultEvents describes the injected faults. A step that only ends faults is part of their sentences.
func faultEvents(in Input) (all []event) {
	merged := map[int]bool{}
	slowRemedies := slices.DeleteFunc(slices.Clone(in.Plan.Injections), func(s run.Injection) bool {
		return !s.Ends() || s.Began <= 0
	})
	for i, s := range in.Plan.Injections {
		if s.Skipped != "" || merged[i] || impliedByFaults(in.Plan, s) {
			continue
		}
		h := event{class: string(s.Kind) + " fault", machines: s.Machines, during: facts.InForce(s), kind: s.Kind}
		if s.HadEffect && s.Harms() {
			h.role = disturbance
		}
		if s.Kind.IsOperation() {
			h.class = string(s.Kind) + " step"
		}
		boots := bootsAfter(in.Plan, i)
		stated := asBegun(slowRemedies, s)
		step := stating(claim.Fault{Run: &in.Run, Step: stated, Booted: len(boots) > 0}, citeFault(s))
		if len(boots) == 1 {
			boot := in.Plan.Injections[boots[0]]
			if both := (claim.Reboot{Run: &in.Run, Step: stated, Boot: asBegun(slowRemedies, boot)}); both.Fits() {
				merged[boots[0]], step = true, stating(both, citeFault(s)+"; "+citeFault(boot))
				if !boot.Kind.HasOnly(run.Boots) {
					h.class = fmt.Sprintf("%s and %s fault", s.Kind, boot.Kind)
				}
			}
		}
		each, summary := describeDelays(in.Delays, i+1)
		if s.Losses != "" {
			summary = append(summary, stating(claim.Losses{Step: s}, citeFault(s)))
		}
		if !s.Kind.HasOnly(run.DelaysGoroutine) || len(each) == 0 { // otherwise the delay says it all
			h.Sentence = sentence(stated.At, "", append([]clause{step}, summary...)...)
			all = append(all, h)
		}
		for _, one := range each {
			all = append(all, event{one, "delay", s.Machines, span{From: one.T - delaysAfter, To: one.T},
				disturbance, s.Kind})
		}
	}
	return all
}

// asBegun returns a step with the time at which it began if it is a remedy, or else at which its remedy did. A slow
// restart is recorded only once the node serves again, but the table counts that time as part of the recovery.
func asBegun(slowRemedies []run.Injection, s run.Injection) run.Injection {
	if s.Ends() && s.Began > 0 {
		s.At = s.Began
		s.Until = min(s.Until, s.Began)
		return s
	}
	for _, remedy := range slowRemedies {
		if remedy.At == s.Until && remedy.Began >= s.At {
			s.Until = remedy.Began
			break
		}
	}
	return s
}

func citeFault(s run.Injection) string {
	return fmt.Sprintf("fault at %s: %s; %s", words.Seconds(s.At), s.Text, cmp.Or(s.Evidence, "no evidence"))
}

// bootsAfter returns the indices of the steps that booted the machines which the i-th step took down.
func bootsAfter(plan run.Plan, i int) (boots []int) {
	s := plan.Injections[i]
	if !s.Kind.NeedsBoot() {
		return nil
	}
	down := slices.Clone(s.Machines)
	for j := i + 1; j < len(plan.Injections) && len(down) > 0; j++ {
		later := plan.Injections[j]
		if later.Skipped != "" || !slices.Contains(s.Kind.UndoneBy(), later.Kind) {
			continue
		}
		had := len(down)
		down = slices.DeleteFunc(down, func(machine string) bool { return slices.Contains(later.Machines, machine) })
		if len(down) < had {
			boots = append(boots, j)
		}
	}
	return boots
}

// impliedByFaults reports whether a step only ends faults in the usual way, so that their own sentences say it all. A
// boot is never implied, because the node starts afresh.
func impliedByFaults(plan run.Plan, s run.Injection) bool {
	if s.IsSelective && len(s.Machines) == 0 { // other faults hold them
		return true
	}
	if !s.Ends() || s.Kind.Has(run.HealsNetwork) || slices.ContainsFunc(s.Kind.Undoes(), run.Kind.NeedsBoot) {
		return s.Kind.Has(run.HealsNetwork)
	}
	var freed []string
	for _, fault := range plan.Injections {
		lingers := fault.Kind.Has(run.Preempts) && fault.At <= s.At && s.At < fault.Until &&
			fault.Until <= s.At+delaysAfter
		if (fault.Until == s.At || lingers) && slices.Index(fault.Kind.UndoneBy(), s.Kind) == 0 {
			freed = append(freed, fault.Machines...)
		}
	}
	notFreed := func(machine string) bool { return !slices.Contains(freed, machine) }
	return len(freed) > 0 && !slices.ContainsFunc(s.Machines, notFreed)
}
