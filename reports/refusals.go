package reports

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	stories "muster/checker/story"
	"muster/model"
	"muster/model/run"
)

// refusalsShown is the maximum number of rows in the table of refusals.
const refusalsShown = 20

// refusal is a table row of unsuccessful operations with the same node, kind, outcome and reason.
type refusal struct {
	Node string
	Kind string
	// Outcome is "failed" or "unknown"; Mood is its colour.
	Outcome, Mood string
	// Text is the normalized error.
	Text  string
	Count int
	// First and Last are when clients learned of it, in true time.
	First, Last time.Duration
}

// shownRefusals is the page's section on refusals.
type shownRefusals struct {
	Rows []refusal
	// Total counts all refused operations. RowsLeftOut counts the rows beyond refusalsShown, and LeftOut their
	// operations.
	Total, RowsLeftOut, LeftOut int
	// ClientsStay: the run had cuts, and all of them were between nodes.
	ClientsStay bool
	// BesideApplications is set if the operations could be mistaken for those of providers and consumers.
	BesideApplications bool
}

// refusals returns the refused operations, the most frequent first.
func (s *shownRun) refusals() shownRefusals {
	shown := shownRefusals{Rows: refusalsOf(s.design(), s.measured()), ClientsStay: cutsSpareClients(s.Run, s.plan)}
	shown.BesideApplications = len(s.applications) > 0
	for i, row := range shown.Rows {
		shown.Total += row.Count
		if i >= refusalsShown {
			shown.LeftOut += row.Count
		}
	}
	if len(shown.Rows) > refusalsShown {
		shown.RowsLeftOut = len(shown.Rows) - refusalsShown
		shown.Rows = shown.Rows[:refusalsShown]
	}
	return shown
}

// refusalsOf groups the unsuccessful operations, except the observers' polls.
func refusalsOf(design account.Design, operations []*model.Operation) []refusal {
	type refusalKey struct {
		node  string
		kind  facts.Kind
		phase model.Phase
		text  string
	}
	var rows []refusal
	known := map[refusalKey]int{}
	type cause struct {
		text, service string
		status        int
	}
	reasons := map[cause]string{} // normalizing is expensive, and most errors repeat
	for _, o := range operations {
		kind, ok := design.KindOf(&o.Invoked)
		if !ok || o.Completed.Phase == model.OK {
			continue
		}
		why := cause{o.Completed.Error, o.Invoked.Service.Name, o.Completed.Status}
		if _, ok := reasons[why]; !ok {
			reasons[why] = stories.NormalizedError(*o)
		}
		key := refusalKey{o.Invoked.Node, kind, o.Completed.Phase, reasons[why]}
		at, again := known[key]
		if !again {
			at = len(rows)
			known[key] = at
			row := refusal{
				Node: key.node, Kind: strings.ReplaceAll(string(kind), "_", " "), Text: key.text, First: o.Completed.T,
				Outcome: "unknown", Mood: "unsure",
			}
			if key.phase == model.Fail {
				row.Outcome, row.Mood = "failed", "bad"
			}
			rows = append(rows, row)
		}
		rows[at].Count++
		rows[at].First = min(rows[at].First, o.Completed.T)
		rows[at].Last = max(rows[at].Last, o.Completed.T)
	}
	slices.SortStableFunc(rows, func(a, b refusal) int {
		return cmp.Or(-cmp.Compare(a.Count, b.Count), cmp.Compare(a.First, b.First), cmp.Compare(a.Node, b.Node),
			cmp.Compare(a.Text, b.Text))
	})
	return rows
}

// cutsSpareClients reports whether the run had cuts and none targeted a workload machine. Clients then reach both sides
// of every cut.
func cutsSpareClients(r run.Run, plan run.Plan) bool {
	cut := false
	for _, injection := range plan.Injections {
		if !injection.Kind.Cuts() || injection.Skipped != "" || injection.Refuted {
			continue
		}
		cut = true
		for _, m := range r.Machines {
			if m.Role == "workload" && slices.Contains(injection.Machines, m.Name) {
				return false
			}
		}
	}
	return cut
}
