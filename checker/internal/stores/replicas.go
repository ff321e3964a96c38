package stores

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// ReplicasIdentical judges what each node holds in its own replica:
//
//	n1 at revision 7: a b    n2 at revision 7: a c    wrong at any time
//	n1 at revision 9         n2 at revision 7         wrong in the end, if n1 was there well before
//
// Few reads of a busy store share a revision, so each is also compared with the writes up to its revision.
func ReplicasIdentical(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Alike, Guarantee: fmt.Sprintf(
		"Replicas at the same revision hold identical data: exactly what was written up to that revision. From %s "+
			"after the last fault, no replica lags another by more than "+
			"%s.", words.Bound(in.Bounds.Converge), words.Bound(in.Bounds.Sync))}
	complain := func(read *model.Operation, format string, arguments ...any) {
		node := read.Invoked.Node
		result.Evidence = append(result.Evidence, verdict.Evidence{
			T: read.Completed.T, Client: read.Invoked.Client, Op: read.Invoked.Op, Node: node,
			Text: fmt.Sprintf("%s is at revision %d at %s, ", node, read.Completed.Data.Revision,
				words.Seconds(read.Completed.T)) + fmt.Sprintf(format, arguments...),
		})
	}
	settled := reach.TimesOf(in).AgreedAt
	writes := writeLogOf(in, model.Inspect)
	removed := map[string]bool{}
	for _, o := range history.OperatorCalls(in, model.RemoveMember) {
		removed[o.Invoked.Node] = true
	}
	var reads []*model.Operation
	first, last := map[uint64]*model.Operation{}, map[string]*model.Operation{} // by revision, by node
	for _, read := range in.Operations() {
		found := read.Completed.Data
		if read.Invoked.Call != model.Inspect || read.Completed.Phase != model.OK || found == nil {
			continue
		}
		reads = append(reads, read)
		if read.Invoked.T >= settled && !removed[read.Invoked.Node] &&
			reach.Of(in).IsFromMajority(history.ViewOf(read)) {
			last[read.Invoked.Node] = read
		}
		if other := first[found.Revision]; other == nil {
			first[found.Revision] = read
		} else if !slices.Equal(found.Entries, other.Completed.Data.Entries) {
			complain(read, "but its entries differ from those that %s had at that revision at %s",
				other.Invoked.Node, words.Seconds(other.Completed.T))
		}
	}
	if len(result.Evidence) > 0 {
		return conclude.Violated(result, verdict.CauseDiverged,
			"replicas differ at the same revision, in %d of %d reads",
			len(result.Evidence), len(reads))
	}
	for _, read := range reads {
		found := read.Completed.Data
		if wrong := writes.checkSnapshot(found.Entries, found.Revision, read.Completed.T); wrong != "" {
			complain(read, "and %s", wrong)
		}
	}
	if len(result.Evidence) > 0 {
		return conclude.Violated(result, verdict.CauseWrongData,
			"replicas do not match the writes up to their revision, in %d of %d reads",
			len(result.Evidence), len(reads))
	}
	var behind []string
	nodes := facts.SortedKeys(last, strings.Compare)
	for _, node := range nodes {
		for _, other := range slices.Backward(reads) {
			read, ahead := last[node], other.Completed.Data.Revision
			due := reach.Of(in).Latest(other.Completed.T, in.Bounds.Sync)
			if ahead > read.Completed.Data.Revision && due <= read.Invoked.T {
				behind = append(behind, node)
				complain(read, "although %s had reached revision %d at "+
					"%s", other.Invoked.Node, ahead, words.Seconds(other.Completed.T))
				deadline := incident.After(in, "the last fault", reach.TimesOf(in).HealedAt, facts.BoundConverge)
				result.Incidents = append(result.Incidents, deadline.Missed("lagged behind another replica",
					result.Evidence[len(behind)-1], read.Completed.T, false))
				break
			}
		}
	}
	switch all := len(reach.Survivors(in)); {
	case len(behind) > 0:
		return conclude.Violated(result, verdict.CauseStale,
			"a replica has not caught up, although all faults have ended: %s", words.ListOf(behind))
	case len(nodes) < max(all, 2) && reach.Unsettled(in, reach.TimesOf(in).AgreedAt).Exists():
		return conclude.UndecidedBy(result, reach.Unsettled(in, reach.TimesOf(in).AgreedAt))
	case len(nodes) < max(all, 2):
		return conclude.Undecided(result, verdict.CauseUnobserved,
			"only %d of %s answered a read of their replica after %s, when recovery must be "+
				"complete",
			len(nodes), words.Counted(all, "node"), words.Seconds(settled))
	}
	return conclude.Holds(result, "%s hold identical data in %s", words.ListOf(nodes),
		words.Counted(len(reads), "read"))
}
