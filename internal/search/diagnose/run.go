package diagnose

import (
	"maps"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// Outcome says how a run compares with the failure.
type Outcome int

const (
	// Unusable is the outcome of an invalid case, or of a run that failed in another way.
	Unusable Outcome = iota
	// Passes means that the run ended without a violation, even if a verdict is undecided.
	Passes
	// Fails means that the run has the failure's signature.
	Fails
)

// Run is what is kept of a run.
type Run struct {
	Outcome Outcome
	Lasted  time.Duration
	// Records is the length of its trace, which measures its cost.
	Records uint64
	Faults  []run.Injection
	// Steps come from Code.Steps.
	Steps []Step

	// Symptom is the first evidence of a failing run. Its time is when the failure showed.
	Symptom verdict.Evidence
	// Calls are the operation that showed the failure, if there is one, and the last write that it is about.
	Calls []Call

	// Aligned is true for the reduced run and its variations, whose times are comparable.
	Aligned bool
}

// Call is an operation of a client at a node.
type Call struct {
	Node        string
	From, Until time.Duration
}

// NewRun returns a run without its steps. failure is the verdict, if the outcome is Fails.
func NewRun(in checker.Input, outcome Outcome, failure verdict.Verdict) Run {
	r := Run{Outcome: outcome, Lasted: in.Run.Lasted, Records: in.Run.TraceRecords, Faults: in.Plan.Injections}
	if outcome != Fails {
		return r
	}
	if len(failure.Evidence) > 0 {
		r.Symptom = failure.Evidence[0]
	}
	r.Symptom.T, r.Symptom.Text = signature.FirstEvidence(in.Run, failure)
	if r.Symptom.T == 0 {
		r.Symptom.T = r.Lasted
	}
	operations := in.History.Operations()
	add := func(o model.Operation) { r.Calls = append(r.Calls, Call{o.Invoked.Node, o.Invoked.T, o.Completed.T}) }
	var shownBy model.Operation // zero if no operation showed the failure
	for o := range model.WithRepeats(operations) {
		isOfService := r.Symptom.Service != nil && *r.Symptom.Service == o.Invoked.Service
		hasNumber := o.Invoked.Client == r.Symptom.Client && o.Invoked.Op == r.Symptom.Op
		if hasNumber && (shownBy.Invoked.Client == "" || isOfService) {
			shownBy, r.Symptom.T = o, max(r.Symptom.T, o.Completed.T)
		}
	}
	if shownBy.Invoked.Client != "" {
		add(shownBy)
	}
	if r.Symptom.Instance == "" && shownBy.Completed.Instances != nil {
		r.Symptom.Instance = contradicted(operations, shownBy)
	}
	writtenBy := r.Symptom.T
	if shownBy.Invoked.Op != 0 {
		writtenBy = min(writtenBy, shownBy.Invoked.T)
	}
	for _, o := range slices.Backward(operations) {
		if o.Completed.T <= writtenBy && o.Completed.Phase == model.OK && concerns(o.Invoked, failure, r.Symptom) {
			add(o)
			break
		}
	}
	return r
}

// contradicted returns the instance whose last acknowledged write a list does not show, or "". Of several, it returns
// the one that was written last.
func contradicted(operations []model.Operation, list model.Operation) string {
	seen := map[model.InstanceKey]bool{}
	for _, o := range slices.Backward(operations) {
		written := o.Invoked.Instance
		if written == nil || o.Invoked.Service != list.Invoked.Service || o.Completed.Phase != model.OK ||
			o.Completed.T > list.Invoked.T || seen[written.Key()] {
			continue
		}
		seen[written.Key()] = true
		if !showsWrite(list.Completed.Instances, o.Invoked) {
			return written.Key().String()
		}
	}
	return ""
}

// showsWrite reports whether a list lacks a deregistered instance, or has a written one with its metadata.
func showsWrite(listed []model.Instance, write model.Record) bool {
	same := func(i model.Instance) bool { return i.Key() == write.Instance.Key() }
	if write.Call == model.Deregister {
		return !slices.ContainsFunc(listed, same)
	}
	return slices.ContainsFunc(listed, func(i model.Instance) bool {
		return same(i) && maps.Equal(i.Metadata, write.Instance.Metadata)
	})
}

// concerns reports whether an invocation writes what a symptom is about. Without a service, the verdict must cite it.
func concerns(invoked model.Record, failure verdict.Verdict, symptom verdict.Evidence) bool {
	if symptom.Service == nil {
		return slices.ContainsFunc(failure.Evidence, func(e verdict.Evidence) bool {
			return e.Client == invoked.Client && e.Op == invoked.Op
		})
	}
	return invoked.Instance != nil && invoked.Service == *symptom.Service &&
		(symptom.Instance == "" || symptom.Instance == invoked.Instance.Key().String())
}
