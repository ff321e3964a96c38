package story

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// Precedents finds the faults and operators' actions that preceded the incidents of one run.
type Precedents struct {
	in      Input
	faults  []event
	actions []*model.Operation
}

// NewPrecedents indexes a run.
func NewPrecedents(in Input) Precedents {
	p := Precedents{in: in}
	p.faults = slices.DeleteFunc(faultEvents(in), func(h event) bool { return !h.disturbs })
	for _, o := range in.Operations {
		if o.Completed.Phase != model.Fail && operatorAction(o.Invoked) != "" {
			p.actions = append(p.actions, o)
		}
	}
	return p
}

// maxPrecedents is how many faults are described for an incident.
const maxPrecedents = 3

// Of returns what preceded an incident.
func (p Precedents) Of(i verdict.Incident) (before verdict.Before) {
	// A fault is recent if the cluster was still allowed to recover from it when the incident or its delay began.
	recent := span{From: min(i.From, i.To-i.Duration) - p.in.Bounds.Converge, To: i.From}
	if i.Evidence.T == 0 { // it is about the whole run
		recent.To = p.in.End
	}
	faults := slices.DeleteFunc(slices.Clone(p.faults), func(h event) bool { return h.At > recent.To })
	relevance := func(h event) (score int) {
		for _, met := range []bool{disrupts(h.Kind), h.during.Overlaps(recent), shareName(h.Machines, i.Viewers)} {
			score *= 2
			if met {
				score++
			}
		}
		return score
	}
	slices.SortStableFunc(faults, func(a, b event) int {
		return cmp.Or(relevance(b)-relevance(a), cmp.Compare(b.At, a.At))
	})
	faults = kindsFirst(faults)
	for n, h := range faults {
		if n < maxPrecedents && disrupts(h.Kind) == disrupts(faults[0].Kind) {
			before.Events = append(before.Events, verdict.Event{T: h.At, Text: h.Sentence})
		}
		if h.during.Overlaps(recent) && !slices.Contains(before.Faults, h.Kind) {
			before.Faults = append(before.Faults, h.Kind)
		}
	}
	effective, _ := facts.FaultsByEffect(p.in.Plan)
	for _, s := range effective { // one event may stand for two steps, such as a crash and a wipe
		if facts.InForce(s).Overlaps(recent) && !slices.Contains(before.Faults, s.Kind) {
			before.Faults = append(before.Faults, s.Kind)
		}
	}
	before.Others, before.Calm = len(faults)-len(before.Events), len(faults) == 0
	if actions, others := p.lastActions(i.Evidence, recent); len(actions) > 0 {
		before.Events = slices.Insert(before.Events, min(1, len(before.Events)), actions...)
		before.Others += others
	}
	if election, found := p.electionOf(i); found {
		before.Events = slices.Insert(before.Events, 0, election)
	}
	for _, v := range p.in.Vacancies {
		// A call that meets the loss of a leader may have been sent just before it.
		if v.LostVotes != nil && v.Span.Overlaps(span{From: i.From, To: max(i.From, i.To) + p.in.Bounds.Sync}) {
			text := fmt.Sprintf("%s, so %s could not elect a leader: only %s could vote.", v.LostVotes.Loss(),
				words.ListOf(v.LostVotes.Group), words.ListOf(v.LostVotes.Voters))
			before.Events = slices.Insert(before.Events, 0, verdict.Event{T: v.LostVotes.At, Text: text})
			break
		}
	}
	return before
}

// electionOf describes the last election, if it came just before a wrong answer. A new leader may serve before it has
// applied its log, and other nodes forward to it.
func (p Precedents) electionOf(i verdict.Incident) (election verdict.Event, found bool) {
	justBefore := span{From: i.From - p.in.Bounds.Sync, To: i.From + 1}
	for _, v := range p.in.Vacancies {
		if i.Kind == verdict.Wrong && !v.Resumed && justBefore.Holds(v.Span.To) {
			text := fmt.Sprintf("%s became the leader at %s.", v.New, words.Tenths(v.Span.To))
			election, found = verdict.Event{T: v.Span.To, Text: text}, true
		}
	}
	return election, found
}

// kindsFirst moves the first disruptive fault of each kind to the front, so that one frequent kind hides no other.
func kindsFirst(faults []event) []event {
	var first, rest []event
	for _, h := range faults {
		if disrupts(h.Kind) && !slices.ContainsFunc(first, func(f event) bool { return f.Kind == h.Kind }) {
			first = append(first, h)
		} else {
			rest = append(rest, h)
		}
	}
	return append(first, rest...)
}

// disrupts is false for the kinds of fault that mostly change timing. A search adds them to many runs.
func disrupts(kind run.Kind) bool {
	const slows = run.Preempts | run.SlowsSyncs | run.SlowsCPU | run.DelaysPackets
	return !kind.HasOnly(slows | run.AffectsDatagrams | run.ResetsConnections)
}

func shareName(some, others []string) bool {
	return slices.ContainsFunc(some, func(name string) bool { return slices.Contains(others, name) })
}

// lastAction describes the last action in a period that may concern some evidence, and counts the earlier ones. It
// prefers a routine operation on the evidence's instance, and then an action on its service, to one on the cluster.
func (p Precedents) lastAction(e verdict.Evidence, during span) (last verdict.Event, others int) {
	if routine, found := lastRoutine(p.in.Routine, e); found {
		return routine, 0
	}
	var general, own []model.Record
	for _, o := range p.actions {
		r := o.Invoked
		ofService := e.Service != nil && r.Service == *e.Service
		ofInstance := r.Instance == nil || r.Instance.Key().String() == e.Instance
		switch {
		case !during.Holds(r.T):
		case r.Service.Name == "" || r.Call == model.Send:
			general = append(general, r)
		case ofService && ofInstance:
			own = append(own, r)
		}
	}
	all := append(general, own...)
	if len(all) == 0 {
		return last, 0
	}
	r := all[len(all)-1]
	text := fmt.Sprintf("%s %s at %s.", r.Client, operatorAction(r), words.Tenths(r.T))
	return verdict.Event{T: r.T, Text: words.OneLine(text)}, len(all) - 1
}

// operatorAction describes a call with which an operator changes a cluster or a service. It returns "" for others.
func operatorAction(r model.Record) string {
	switch {
	case r.Call == model.Send && len(r.Names) > 0 && mayWrite(r.Names[0]):
		return "sent " + words.Elided(strings.Join(r.Names, " "), maxRequest)
	case r.Call == model.SetSwitch && r.Settings != nil:
		var values []string
		for _, name := range slices.Sorted(maps.Keys(r.Settings.Metadata)) {
			values = append(values, name+"="+r.Settings.Metadata[name])
		}
		return "asked to set the switch " + words.ListOf(values)
	case r.Call == model.Update && r.Instance != nil && !r.Instance.Enabled:
		return "asked to take " + r.Instance.Address() + " offline"
	case operatorRequests[r.Call] == "":
		return ""
	}
	object := cmp.Or(words.ListOf(r.Names), r.Service.Name, r.Service.Namespace, r.Node)
	if r.Call == model.Compact && r.Data != nil {
		object = fmt.Sprint("revision ", r.Data.Revision)
	}
	return "asked to " + operatorRequests[r.Call] + " " + object
}

// mayWrite reports whether a script's request can change something. It is given as "METHOD PATH" or as a type of gRPC.
func mayWrite(request string) bool {
	if method, _, overHTTP := strings.Cut(request, " "); overHTTP {
		return method != http.MethodGet
	}
	return strings.HasSuffix(request, "InstanceRequest")
}

// operatorRequests holds the words that precede the name of a node, a service or a namespace.
var operatorRequests = map[model.Call]string{
	model.UpdateService:   "change the settings of the service",
	model.DeleteService:   "delete the service",
	model.DeleteNamespace: "delete the namespace",
	model.SetProbe:        "change the health check of",
	model.SetHealth:       "set the health of an instance of",
	model.TransferLeader:  "hand the leadership to",
	model.TakeSnapshot:    "take a snapshot on",
	model.Compact:         "compact the history at",
	model.Defragment:      "defragment",
	model.RemoveMember:    "remove a member at",
}
