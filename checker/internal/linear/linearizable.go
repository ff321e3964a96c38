package linear

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/linearizability"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// serviceOrder judges whether persistent services behave as if one machine executed their operations one at a time,
// each between its invocation and its response. Linearizable and LocalReads differ only in which lists they check.
//
// A write of unknown outcome may take effect at any time after its invocation, or never. Failed writes, unanswered
// lists and observers are left out.
type serviceOrder struct {
	property  verdict.Property
	guarantee string
	// judged selects the queries to check.
	judged func(facts.View) bool
	// needs selects the queries without which the verdict is Undecided. needed names them.
	needed string
	needs  func(facts.View) bool
}

// Linearizable judges the persistent writes together with the linearizable reads.
//
//	register v2   [------------]
//	read            [--] v2
//	read                  [--] v1: violated, although the write is still open
//
// It cannot see a wrong health status, because health checks may change that at any time.
func Linearizable(ctx context.Context, in history.Input) verdict.Verdict {
	return serviceOrder{
		property: verdict.Linearizable,
		guarantee: "Persistent writes and linearizable reads of each service behave as if one machine executed them " +
			"one at a time, each between its invocation and its response.",
		judged: isStrict, needed: "linearizable read", needs: isStrict,
	}.check(ctx, in)
}

func isStrict(v facts.View) bool { return v.Read == model.ReadLinearizable }

// LocalReads judges the persistent writes together with all reads.
func LocalReads(ctx context.Context, in history.Input) verdict.Verdict {
	return serviceOrder{
		property:  verdict.LocalReads,
		guarantee: "Local reads of persistent services are as fresh as linearizable ones.",
		judged:    func(facts.View) bool { return true },
		needed:    "local read", needs: func(v facts.View) bool { return v.Read != model.ReadLinearizable },
	}.check(ctx, in)
}

// check searches for a linearization of each service's operations.
func (c serviceOrder) check(ctx context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: c.property, Guarantee: c.guarantee}
	persistent := in.Record(false)
	lists, writes := 0, persistent.AcknowledgedWrites()
	for _, v := range persistent.Views {
		if v.Call == model.Query && c.needs(*v) {
			lists++
		}
	}
	if lists == 0 || writes == 0 {
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"%s and %s were answered, so there is nothing to order",
			words.Counted(writes, "persistent write"), words.Counted(lists, c.needed))
	}
	var found []wrongList
	operations, wrong, wrongLists := 0, []string{}, 0
	var exhausted []string
	subject := "" // of an undecided verdict
	for _, service := range persistent.Services() {
		steps := stepsOf(persistent, service, c.judged)
		operations += len(steps)
		evidence, violations, outcome := judgeService(ctx, in, service, steps)
		switch outcome {
		case linearizability.Unordered:
			wrong = append(wrong, service.String())
			wrongLists += violations
			found = append(found, evidence...)
		case linearizability.GaveUp:
			exhausted = append(exhausted, service.String())
			if service.IsSteady() {
				subject = verdict.OfSteadyCalls
			}
		}
	}
	of := fmt.Sprintf("%s on %s", words.Counted(operations, "operation"),
		words.Counted(len(persistent.Services()), "service"))
	switch {
	case len(wrong) > 0:
		slices.SortStableFunc(found, func(a, b wrongList) int { return cmp.Compare(b.behind, a.behind) })
		for _, f := range found {
			if !f.unnamed {
				result.Evidence = append(result.Evidence, f.Evidence)
			}
		}
		result.Incidents = incidentsOf(in, found)
		return conclude.Violated(result, verdict.CauseNoOrder, "of %s, no order explains %s of %s",
			of, atLeast(wrongLists, "list"), strings.Join(wrong, ", "))
	case len(exhausted) > 0:
		return conclude.About(conclude.Undecided(result, verdict.CauseTooManyOrders,
			"of %s, those on %s have too many possible orders to search",
			of, strings.Join(exhausted, ", ")), subject)
	}
	result = conclude.Holds(result, "%s, including %s, have an order that explains every list", of,
		words.Counted(lists, c.needed))
	updated := map[facts.InstanceID]bool{}
	for _, a := range persistent.Actions {
		if a.Call == model.Update {
			updated[a.ID] = true
		}
	}
	return afterUpdate.AddTo(result, len(updated), "instance")
}

// afterUpdate is a limit of model.PersistentService. Durable and AsWritten judge such instances.
var afterUpdate = conclude.Exemption{Name: "updated", Text: "after an update"}

// wrongList is evidence of an impossible list. behind is its staleness, if known.
type wrongList struct {
	verdict.Evidence
	behind time.Duration
	// unnamed is set if it only counts for the incidents, because the verdict names enough others.
	unnamed bool
}

// incidentsOf returns an incident for each series of wrong lists.
func incidentsOf(in history.Input, found []wrongList) (all []verdict.Incident) {
	type call struct {
		client string
		op     int64
	}
	views := map[call]facts.View{}
	for _, v := range in.Record(false).Views {
		views[call{v.Client, v.Op}] = *v
	}
	for _, f := range found {
		if v, isList := views[call{f.Client, f.Op}]; isList {
			all = append(all, incident.OfRead(in, v, f.Evidence))
		} else {
			all = append(all, incident.Of(verdict.Wrong, f.Evidence))
		}
	}
	return incident.JoinSeries(all)
}

// judgeService judges one service. It returns evidence and the number of lists known to be wrong if there is no order.
func judgeService(
	ctx context.Context, in history.Input, service model.Service, steps []step,
) ([]wrongList, int, linearizability.Result) {
	var evidence []wrongList
	// Direct contradictions need no search and make the clearest evidence.
	found := contradictions(steps)
	if len(found) > 0 {
		evidence = contradicted(ctx, in, service, steps, found)
		steps = withoutLists(steps, found) // the others may still contradict each other
	}
	unordered, of, result := unorderedPart(ctx, steps, time.Now().Add(in.Bounds.Linearize))
	switch {
	case result == linearizability.Unordered:
		e := disordered(service, unordered, of, history.SearchBudget(ctx, in.Bounds))
		return append(evidence, wrongList{Evidence: e}), len(found) + 1, result
	case len(found) > 0:
		return evidence, len(found), linearizability.Unordered
	}
	return nil, 0, result
}

// withoutLists returns the steps without the lists of some contradictions.
func withoutLists(steps []step, found []contradiction) []step {
	isWrong := map[stepID]bool{}
	for _, f := range found {
		isWrong[f.read.id()] = true
	}
	return slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return isWrong[s.id()] })
}

// unorderedPart searches for an order of a service's steps. If there is none, it returns the steps of one instance that
// have none either, or else all steps. of says which.
func unorderedPart(
	ctx context.Context, steps []step, deadline time.Time,
) (part []step, of string, _ linearizability.Result) {
	budget := func(steps int) *linearizability.Budget { return linearizability.NewBudget(ctx, steps, deadline) }
	narrowed := narrow(steps)
	// Most histories linearize at once, which saves a search per instance.
	brief := budget(min(linearizability.MaxSteps, briefSteps*len(steps)))
	if searchNarrowed(narrowed, brief) == linearizability.Ordered {
		return nil, "", linearizability.Ordered
	}
	// Searching each instance separately keeps unknown outcomes from multiplying.
	exhausted := false
	for _, key := range keysOf(steps) {
		part := only(steps, key)
		switch search(part, budget(linearizability.MaxSteps)) {
		case linearizability.Unordered:
			return part, "of " + key.String(), linearizability.Unordered
		case linearizability.GaveUp:
			exhausted = true
		}
	}
	if exhausted {
		return nil, "", linearizability.GaveUp
	}
	// A list shows all instances at one moment, so they must fit together too.
	together := linearizability.Unordered
	if !refuted(narrowed, budget(linearizability.MaxSteps)) {
		together = searchNarrowed(narrowed, budget(linearizability.MaxSteps))
	}
	return steps, "of all instances together", together
}

// contradicted returns evidence of contradictions, the stalest first.
func contradicted(
	ctx context.Context, in history.Input, service model.Service, steps []step, found []contradiction,
) []wrongList {
	var evidence []wrongList
	for i, f := range pickContradictions(found, evidencePerService) {
		e := f.evidence(service)
		if i == 0 {
			minimal := f.smallest(steps, history.SearchBudget(ctx, in.Bounds))
			e.Orders = whyNoOrder(minimal)
			e.Conflict = conflictOf(minimal)
		}
		evidence = append(evidence, wrongList{Evidence: e, behind: f.behind})
	}
	for _, f := range found {
		evidence = append(evidence, wrongList{f.evidence(service), f.behind, true})
	}
	return evidence
}

func (f contradiction) evidence(service model.Service) verdict.Evidence {
	text := fmt.Sprintf("%s %s", f.key, f.why)
	if f.behind > 0 {
		text += fmt.Sprintf(", %s before the list was requested", words.Seconds(f.behind))
	}
	e := evidenceOf(f.read, service, text)
	e.Instance = f.key.String()
	return e
}

// disordered returns evidence for the first list that makes the steps non-linearizable.
func disordered(service model.Service, steps []step, of string, b *linearizability.Budget) verdict.Evidence {
	culprit, ok := unexplained(steps, b)
	if !ok {
		text := fmt.Sprintf("no order explains the %d operations %s", len(steps), of)
		return verdict.Evidence{Service: &service, Text: text}
	}
	text := fmt.Sprintf("no order that explains the earlier lists %s also explains this one, which %s",
		of, culprit.showsOrLacks(instanceNames(steps)))
	e := evidenceOf(culprit, service, text)
	minimal := smallest(slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
		laterList := s.reads && s.returned > culprit.returned
		return s.invoked > culprit.returned || laterList
	}), b)
	e.Orders = whyNoOrder(minimal)
	e.Conflict = conflictOf(minimal)
	return e
}

// evidencePerService is how many wrong lists of a service a verdict names.
const evidencePerService = 3

// evidenceOf returns evidence that points at a list.
func evidenceOf(read step, service model.Service, text string) verdict.Evidence {
	when := facts.Between(read.invoked, read.returned)
	return verdict.Evidence{
		T: read.returned, Client: read.client, Op: read.op, Node: read.node, Service: &service,
		Text: fmt.Sprintf("%s at %s, %s: %s", read.readNoun(), read.node, when, text),
	}
}

// readNoun names a list by its mode: "local read".
func (s step) readNoun() string {
	if s.mode == "" {
		return "list"
	}
	return string(s.mode) + " read"
}

func atLeast(n int, noun string) string {
	if n == 1 {
		return "at least 1 " + noun
	}
	return words.Counted(n, noun)
}
