package lapse

import (
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/requests"
	"muster/model"
	"muster/model/words"
)

// Unjudged says in a clause what went wrong while nothing was promised: "Raft reads failed at n3". It leaves out what
// went wrong at a node for less than Bounds.Sync, and returns "" if nothing is left. The lapses must be judged.
func Unjudged(in history.Input) string {
	var rows, flaws, nodes []string
	var failed []*model.Operation
	duties := requests.DutiesOf(in)
	for _, row := range account.Rows {
		var calls []*model.Operation
		for _, l := range OfCalls(in) {
			if l.Row == row && l.Place == account.AtNode && l.Standing == account.NotJudged {
				calls = append(calls, facts.Selected(l.Calls.Troubled, func(o *model.Operation) bool {
					standing, _ := duties.Standing(o)
					return standing.IsWorseThan(account.WithinBound)
				})...)
			}
		}
		byNode, names := facts.Grouped(calls, history.NodeOf, strings.Compare)
		for _, node := range names {
			if failingTime(byNode[node], in.Bounds.Detect) >= in.Bounds.Sync {
				rows, nodes, failed = append(rows, row.Title()), append(nodes, node), append(failed, byNode[node]...)
			}
		}
	}
	for _, kind := range account.Flaws {
		for _, l := range OfLists(in).Lapses {
			if l.Kind == kind && l.Listing.IsLate && !in.Traits().AnyNodeServes && isUnpromised(in, l) {
				flaws, nodes = append(flaws, string(kind)), append(nodes, l.Viewer)
			}
		}
	}
	var clauses []string
	if len(rows) > 0 {
		clauses = append(clauses, words.ListOf(slices.Compact(rows))+" failed")
	}
	if len(flaws) > 0 {
		clauses = append(clauses, "instances were "+words.Either(slices.Compact(flaws)))
	}
	text := strings.Join(clauses, ", and ")
	nodes = slices.DeleteFunc(words.SortedNames(nodes), func(node string) bool { return node == "" })
	if len(nodes) > 0 {
		text += " at " + words.ListOf(nodes)
	}
	hadTime := func(o *model.Operation) bool {
		return o.Invoked.Call == model.Observe || !duties.TimeoutTooShort(o, facts.Took(o))
	}
	if len(failed) > 0 && !slices.ContainsFunc(failed, hadTime) {
		text += ", with a load.timeout of only " + words.Bound(duties.Load.TimeoutOf(failed[0].Invoked.Client))
	}
	return text
}

// failingTime returns the time that some calls cover, with the gaps between them that are shorter than a limit.
func failingTime(calls []*model.Operation, gap time.Duration) time.Duration {
	var spans []facts.Span
	for _, o := range calls {
		spans = append(spans, facts.Took(o))
	}
	series := facts.Extended(spans, gap)
	return facts.TotalLength(series) - gap*time.Duration(len(series))
}
