package requests

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/api"
	"muster/model/run"
	"muster/model/words"
)

// Available judges whether the nodes serve the requests that they have to; see Groups.MustAnswer. Without it, a
// cluster that never recovers would only leave the other verdicts undecided.
//
//	n3 is cut off   |=====================================|
//	                |<- Detect ->|
//	requests at n1   x x x  x  o  x    x  x  x  x  x          of one kind, or for one instance; x failed
//	                                   |<- Sync ->|           violated
//
// Nor may requests keep failing now and then; see relapses.go. It sees only the requests that clients make; witness.go
// says what their absence means. unrecovered are the run's lapses that never ended. Each violates it,
// whatever its kind of call. stopped says which paths served at no node in the end, whether or not they had to.
func Available(in history.Input, unrecovered []*account.Lapse, stopped conclude.Doubt) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Available, Guarantee: fmt.Sprintf(
		"No node fails all requests of one kind, or all for one ephemeral instance, for %s. Nor does it fail two "+
			"requests of one kind at least that far apart within a minute, without %d successes in a row or a "+
			"new fault in between. A node must serve local reads while it runs, ephemeral writes %s after its "+
			"group has lost a node, and linearizable reads %s after that if the group is a majority. Persistent "+
			"writes, valid updates and valid writes of services need both. After a start or a heal it has %s.",
		words.Bound(in.Bounds.Sync), successesToRecover, words.Bound(in.Bounds.Detect),
		words.Bound(in.Bounds.Elect), words.Bound(in.Bounds.Converge))}
	if in.Traits().AnyNodeServes {
		result.Guarantee += fmt.Sprintf(" If links fail in any other way, every node must serve ephemeral writes "+
			"after %s, and a leader that reaches a majority must keep serving.", words.Bound(in.Bounds.Detect))
	}
	times, members := reach.TimesOf(in), reach.Survivors(in)
	f := failures{
		Duties: DutiesOf(in), since: map[series]time.Duration{}, reported: map[series]bool{},
		coverage: conclude.Counting("call"), witnesses: newWitnesses(in), denied: deniedHeartbeats(in),
		excused: tolerance.Available.For(in, "outage"), relapses: map[relapseKey]*relapses{},
		streaks: map[string]streak{}, allowedAt: map[series]time.Duration{},
	}
	f.excused.Subject = "A failed request"
	for _, node := range f.exited {
		if !slices.Contains(members, node) {
			members = append(members, node)
		}
	}
	served, asked := map[string]bool{}, map[string]bool{}
	for _, o := range in.Operations() {
		asked[history.NodeOf(o)] = asked[history.NodeOf(o)] || o.Invoked.T >= f.Latest(times.SettledAt, in.Bounds.Sync)
		if o.Completed.Phase == model.OK && o.Invoked.T >= times.SettledAt {
			served[history.NodeOf(o)] = true
		}
		failedAtNode := !facts.IsCutShort(o, times.End) && o.Completed.T < times.End
		if o.Completed.Phase == model.OK || failedAtNode {
			f.add(o) // otherwise the client ended it
		}
	}
	f.reportUnrecovered(unrecovered)
	result.Evidence = f.evidence
	result.Incidents = append(f.outages.Incidents(), incident.Episodes(verdict.Wrong, "", f.wrongAnswers)...)
	idle := slices.DeleteFunc(slices.Clone(members), func(node string) bool { return served[node] })
	var ending conclude.Doubt
	if len(idle) > 0 || len(members) == 0 {
		cause := verdict.CauseUnobserved
		if !slices.ContainsFunc(idle, func(node string) bool { return asked[node] }) && f.coverage.Judged > 0 {
			cause = verdict.CauseLoadStopped
		}
		ending = cmp.Or(reach.Unsettled(in, times.SettledAt),
			conclude.Doubtf(cause, "%d of %s answered no request after %s",
				len(idle), words.Counted(len(members), "node"), words.Seconds(times.SettledAt)))
	} else if reach.Leaderless(in).Exists() {
		ending = reach.Leaderless(in)
	}
	unconfirmed, untried := f.missingWitnesses()
	ending = cmp.Or(ending, untried)
	switch {
	case len(f.evidence) > 0:
		result = conclude.Violated(result, verdict.CauseRefused,
			"nodes keep failing requests that they must serve, in %s",
			words.Counted(len(f.evidence), "case"))
	case unconfirmed.Exists(), stopped.Exists():
		result = conclude.UndecidedBy(result, cmp.Or(unconfirmed, stopped))
	case ending.Exists() && f.coverage.Judged == 0:
		result = conclude.UndecidedBy(result, ending)
	case f.failedCount > 0:
		result = conclude.Holds(result, "%s failed, but no node kept failing those that it had to serve",
			words.Counted(f.failedCount, "call"))
		result = conclude.Without(result, ending)
	case ending.Exists():
		result = conclude.Without(conclude.Holds(result, "the nodes served their clients while they had to"), ending)
	case len(members) == 1:
		result = conclude.Holds(result, "%s served its clients", members[0])
	default:
		result = conclude.Holds(result, "all %s served their clients", words.Counted(len(members), "node"))
	}
	return f.coverage.AddTo(f.excused.AddTo(result))
}

// series identifies requests of which one must succeed now and then: the requests of one kind at one node, or the signs
// of life and deregistrations of one ephemeral instance at any node. A series of one instance exposes a node that
// serves most instances, but forwards the rest to a dead peer. The denied heartbeats of an instance are a series too,
// which the registrations between them do not end.
type series struct {
	node      string
	call      model.Call
	ephemeral bool
	read      model.ReadMode
	instance  facts.InstanceID
	// hasty sets apart the requests that ran into a script's short timeout. Their excuse must not end another series.
	hasty bool
}

// seriesOf returns the series that an operation belongs to, unless it writes settings.
func seriesOf(o *model.Operation) (all []series) {
	switch call := o.Invoked.Call; call {
	case model.Register, model.Deregister, model.Query, model.Observe, model.Select, model.ListServices:
		all = append(all, series{
			node: history.NodeOf(o), call: call, ephemeral: o.Invoked.Ephemeral, read: o.Invoked.Read,
		})
	}
	if o.Invoked.Ephemeral && o.Invoked.Instance != nil && o.Invoked.Call != model.Update {
		all = append(all, series{instance: instanceOf(o)})
	}
	return all
}

// failures follows the series of requests that fail although they are owed an answer.
type failures struct {
	*Duties
	streaks map[string]streak
	// since holds when the first request was sent of each series that is failing.
	since    map[series]time.Duration
	reported map[series]bool
	// allowedAt holds the time of the last failure of such a series, as long as tolerances explain all of them.
	allowedAt map[series]time.Duration
	// outages follows the reported series until they succeed. wrongAnswers are the evidence of other incidents.
	outages      incident.Tracker[series]
	wrongAnswers []verdict.Evidence
	evidence     []verdict.Evidence
	coverage     conclude.Counter
	excused      *tolerance.Excuses[*model.Operation]
	witnesses    witnesses
	denied       map[*model.Operation]bool
	// failedCount counts the clients' calls without an answer, whether or not they were owed one.
	failedCount int
	relapses    map[relapseKey]*relapses
}

func (f *failures) add(o *model.Operation) {
	all, took := seriesOf(o), facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
	if history.WritesSettings(o) {
		all = append(all, series{node: history.NodeOf(o), call: o.Invoked.Call, ephemeral: o.Invoked.Ephemeral})
	}
	if len(all) == 0 {
		isAnsweredScript := o.Invoked.Call == model.Send && o.Completed.Status != 0 // it may be meant to be refused
		if o.Completed.Phase != model.OK && !isAnsweredScript {
			f.failedCount++
		}
		return
	}
	if rightlyRefused(f.Groups, o) {
		f.coverage.Exempt(invalidRequest)
		return
	}
	if f.mayBeRefused(o, took) { // it says nothing about the writes that would change something
		f.coverage.Exempt(possiblyInvalid)
		return
	}
	commitsSettings := history.WritesSettings(o) && f.in.Traits().KeepsOverrides
	isCommitted := history.NeedsLeader(o) || commitsSettings
	if isCommitted && o.Completed.Phase == model.OK {
		delete(f.streaks, history.NodeOf(o))
	}
	isRightlyUnknown := facts.FoundNoInstance(o) && !f.denied[o]
	answered := o.Completed.Phase == model.OK || isRightlyUnknown
	if o.Invoked.Call == model.Heartbeat && (answered || f.denied[o]) {
		all = append(all, series{call: model.Heartbeat, instance: all[0].instance})
	}
	if isRightlyUnknown && o.Completed.Status == 0 { // a driver may know that without asking a node
		for _, s := range all {
			delete(f.since, s)
		}
		return
	}
	owed := f.count(o, took)
	exempt := !owed && !answered && f.owes(o, took)
	// Other clients write settings too rarely to show each recovery.
	isWitness := !history.WritesSettings(o) || model.IsSteady(o.Invoked.Client)
	if !exempt && isWitness {
		f.noteAttempt(o, took, answered)
	}
	if !answered {
		f.failedCount++
	}
	if owed && f.misread(o, took) {
		f.reportMisread(o)
	}
	for _, s := range all {
		s.hasty = f.ScriptOutOfTime(o)
		since, failing := f.since[s]
		switch period := (facts.Span{From: since, To: took.To}); {
		case answered:
			for _, s.hasty = range []bool{false, true} {
				delete(f.since, s)
				if f.reported[s] {
					f.outages.Right(s, took.To)
				}
			}
		case !owed:
			f.outages.StillBehind(s, took.To)
		case !failing, !f.owes(o, period), f.meetsNextFault(s, took):
			f.since[s] = took.From
			f.allowedAt[s] = took.To
			f.noteAllowance(s, o, took)
		default:
			f.noteAllowance(s, o, took)
			if took.From >= f.Latest(since, f.Bounds.Sync) {
				f.report(s, o, period)
			}
		}
	}
	isReported := slices.ContainsFunc(all, func(s series) bool { return f.reported[s] })
	isClientsFault := f.ScriptOutOfTime(o) || f.mayBeInvalid(o) || f.followsSilence(o)
	if owed && !isReported && !isClientsFault {
		f.noteOwed(o, took, answered)
	}
}

// noteAllowance updates allowedAt after a failure.
func (f *failures) noteAllowance(s series, o *model.Operation, took facts.Span) {
	if _, wasAllowed := f.allowedAt[s]; wasAllowed && f.excused.Find(o) != "" {
		f.allowedAt[s] = took.To
	} else {
		delete(f.allowedAt, s)
	}
}

// meetsNextFault reports whether a request is the first of its series for longer than Bounds.Sync, a new fault has
// begun meanwhile, and the earlier failures were allowed. Clients leave a node that fails, so that is no outage:
//
//	faults            |=====|                |=====|
//	requests at n2       x                    x  o        the first x is allowed
func (f *failures) meetsNextFault(s series, took facts.Span) bool {
	last, wasAllowed := f.allowedAt[s]
	beginsMeanwhile := func(fault run.Injection) bool {
		return fault.HadEffect && fault.Harms() && last < fault.At && fault.At <= took.To
	}
	return wasAllowed && took.From > last+f.Bounds.Sync && slices.ContainsFunc(f.in.Plan.Injections, beginsMeanwhile)
}

// The reasons for which a call may fail although its node must serve it.
var (
	invalidRequest  = conclude.Exemption{Name: "invalid-request", Text: "with metadata that the API forbids"}
	possiblyInvalid = conclude.Exemption{Name: "possibly-invalid", Text: "with a refusal that may be right"}
	shortTimeout    = conclude.Exemption{Name: "short-timeout", Text: "with a timeout that is too short for the delays"}
	leaderTransfer  = conclude.Exemption{Name: "leader-transfer", Text: "during a transfer of the leadership"}
)

// count counts an operation, and reports whether it must succeed.
func (f *failures) count(o *model.Operation, took facts.Span) bool {
	switch {
	case !f.owes(o, took):
		f.coverage.Count(false)
	case f.TimeoutTooShort(o, took):
		f.coverage.Exempt(shortTimeout)
	case f.handedOver(o, took):
		f.coverage.Exempt(leaderTransfer)
	default:
		return f.coverage.Count(true)
	}
	return false
}

// rightlyRefused reports whether a node has refused a registration or an update that the load made invalid on purpose,
// with metadata that are longer than the API allows.
func rightlyRefused(g *reach.Groups, o *model.Operation) bool {
	hasMetadata := o.Invoked.Call == model.Register || o.Invoked.Call == model.Update
	return g.Load.Variety.Extremes && o.Completed.Status/100 == 4 && hasMetadata &&
		o.Invoked.Instance != nil && api.MetadataLength(o.Invoked.Instance.Metadata) > api.MaxMetadata
}

// streak is the calls that need the leader and have failed in a row at one node, although it owed them.
type streak struct {
	since time.Duration
	calls int
}

// longestStreak is how many calls in a row may each run into another transfer of the leadership by chance.
const longestStreak = 10

// handedOver reports whether a transfer of the leadership explains the failure of an owed operation. However many
// transfers follow each other, they explain no outage that is longer than an election.
func (f *failures) handedOver(o *model.Operation, took facts.Span) bool {
	if !history.MayNeedLeader(o) || o.Completed.Phase == model.OK {
		return false
	}
	s, failing := f.streaks[history.NodeOf(o)]
	if !failing || !f.owes(o, facts.Span{From: s.since, To: took.To}) {
		s = streak{since: took.From}
	}
	s.calls++
	f.streaks[history.NodeOf(o)] = s
	brief := s.calls <= longestStreak || took.From-s.since < f.Bounds.Elect
	return brief && slices.ContainsFunc(f.handovers, took.Overlaps)
}

// reportUnrecovered records those of some outages that never ended for which no series is stuck.
func (f *failures) reportUnrecovered(outages []*account.Lapse) {
	for _, outage := range outages {
		isReported := slices.ContainsFunc(f.outages.Incidents(), func(i verdict.Incident) bool {
			isThere := outage.Place == account.AtClients || outage.Viewer == "" ||
				slices.Contains(i.Viewers, outage.Viewer)
			return i.Kind == verdict.Stuck && isThere && outage.Span().Overlaps(facts.Span{From: i.From, To: i.To})
		})
		if last, period := f.Overdue(outage.Calls.Troubled); last != nil && !isReported {
			f.report(series{node: cmp.Or(history.NodeOf(last), "any node"), call: last.Invoked.Call}, last, period)
		}
	}
}

// report records that a series has failed for too long, up to an operation.
func (f *failures) report(s series, o *model.Operation, period facts.Span) {
	e := verdict.Evidence{T: period.To, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: history.NodeOf(o)}
	what := fmt.Sprintf("no %s request succeeded at %s", s.call, s.node)
	if s.node == "" {
		e.Service, e.Instance = &s.instance.Service, s.instance.Key.String()
		what = fmt.Sprintf("no request for %s succeeded", e.Instance)
	}
	if s.call == model.Heartbeat {
		what = fmt.Sprintf("every heartbeat for the live instance %s was refused", e.Instance)
	}
	e.Text = fmt.Sprintf("%s from %s to %s: %s", what, words.Seconds(period.From), words.Seconds(period.To),
		o.Completed.Error)
	if f.excused.Excuse(o, tolerance.Case{ID: s.instance, Client: s.node}, e) {
		delete(f.since, s) // the tolerance does not excuse the beginning of a later outage
		return
	}
	deadline := incident.After(f.in, "the first request that had to succeed", period.From, facts.BoundSync)
	f.outages.Behind(s, deadline, "failed requests", e)
	if !f.reported[s] {
		f.reported[s], f.evidence = true, append(f.evidence, e)
	}
}
