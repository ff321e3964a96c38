package reports

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
	"muster/reports/plots"
)

// shownOverview is the overview in one layout, with the areas that link into the timeline.
type shownOverview struct {
	plots.Picture
	Narrow bool
	Axis   plots.Area
	Areas  []plots.Area
}

// place returns the CSS that puts an element over an area of its picture.
func place(a plots.Area) template.CSS {
	return template.CSS(fmt.Sprintf("left:%.2f%%;top:%.2f%%;width:%.2f%%;height:%.2f%%",
		100*a.Left, 100*a.Top, 100*a.Width, 100*a.Height))
}

func (s *story) showOverview(narrow bool) shownOverview {
	shown := shownOverview{Narrow: narrow}
	shown.Picture, shown.Axis, shown.Areas = s.overview(narrow).Draw()
	return shown
}

// These limits keep the overview on the first screen: the number of nodes, that of applications, and the rows of calls
// of all nodes together.
const maxBlocks, maxCallRows, maxNarrowCallRows = 7, 12, 6

// The blocks for what belongs to no node.
const anyNode, subscribers = "any node", "subscribers"

// overview gathers the data of the run's overview.
func (s *story) overview(narrow bool) plots.Overview {
	o := plots.Overview{Timeline: s.timeline, Narrow: narrow}
	for _, v := range s.violated() {
		mark := plots.Violation{At: s.timeline.Lasted, Property: string(v.Property)}
		if at := slices.IndexFunc(v.Evidence, func(e checker.Evidence) bool { return e.T > 0 }); at >= 0 {
			mark.At, mark.Node = v.Evidence[at].T, v.Evidence[at].Node
		}
		o.Violations = append(o.Violations, mark)
	}
	o.Windows, o.Blocks = s.withSilences(o.Windows), s.blocks()
	if nodes := len(s.Run.Nodes()); nodes > maxBlocks {
		o.Blocks = append(maxAffected(o.Blocks[:nodes], o.Violations), o.Blocks[nodes:]...)
		o.Note = fmt.Sprintf("The %d most affected of %d nodes.", maxBlocks, nodes)
	}
	applications := s.applicationBlocks()
	if count := len(applications); count > maxBlocks {
		applications = maxAffected(applications, o.Violations)
		o.Note = strings.TrimSpace(fmt.Sprintf("The %d most affected of %d applications. %s", maxBlocks, count, o.Note))
	}
	o.Blocks = append(applications, o.Blocks...)
	rows := maxCallRows
	if narrow {
		rows = maxNarrowCallRows
	}
	o.Kinds = mergeKinds(o.Blocks, rows, narrow)
	return o
}

// withSilences adds the period in which clients fell silent to the faults. The load causes that, so no plan has it.
func (s *story) withSilences(faults []plots.Window) []plots.Window {
	w, clients := plots.Window{Family: run.MachineFamily}, map[string]bool{}
	for i := range s.history.Records {
		if r := &s.history.Records[i]; r.Call == model.ClientSilent && !model.OfRollCall(r.Client, r.Service) {
			w.From, w.Until, clients[r.Client] = cmp.Or(w.From, r.T), r.T, true
		}
	}
	if len(clients) == 0 {
		return faults
	}
	w.Label = words.Plural(len(clients), "client falls silent", "clients fall silent")
	return slices.SortedStableFunc(slices.Values(append([]plots.Window{w}, faults...)), func(a, b plots.Window) int {
		return cmp.Compare(a.From, b.From)
	})
}

// blocks returns a block for each node, and then those for unknown nodes and for subscribers, if they have data.
func (s *story) blocks() (all []plots.Block) {
	index := map[string]int{}
	for _, lane := range s.lanes() {
		index[lane.Node], all = len(all), append(all, plots.Block{Lane: lane, Address: s.addresses()[lane.Node]})
	}
	nodes := len(all)
	all = append(all, plots.Block{Lane: plots.Lane{Node: anyNode}}, plots.Block{Lane: plots.Lane{Node: subscribers}})
	blockOf := func(node string) int {
		if i, known := index[node]; known {
			return i
		}
		return nodes
	}
	operations := s.operations()
	for i := range operations {
		o := &operations[i]
		if kind := s.callKind(o); kind != "" {
			b := &all[blockOf(cmp.Or(o.Completed.Node, o.Invoked.Node))]
			b.Operations = append(b.Operations, plots.Operation{
				Kind: kind, Invoked: o.Invoked.T, Took: o.Completed.T - o.Invoked.T, Outcome: experienced(o),
			})
		}
	}
	ofOthers := slices.DeleteFunc(slices.Clone(s.wrongLists), func(w checker.WrongLists) bool {
		return s.Run.HasApplication(w.Holder)
	})
	wrong, blocks := facts.Grouped(ofOthers, func(w checker.WrongLists) int {
		if w.Subscriber {
			return nodes + 1
		}
		return blockOf(w.Holder)
	}, cmp.Compare[int])
	for _, i := range blocks {
		all[i].WrongLists = wrongPeriods(wrong[i])
	}
	empty := func(b plots.Block) bool { return len(b.Operations)+len(b.WrongLists) == 0 }
	return append(all[:nodes], slices.DeleteFunc(all[nodes:], empty)...)
}

// applicationBlocks returns a block for each provider and consumer.
func (s *story) applicationBlocks() (all []plots.Block) {
	for _, lane := range s.applications {
		wrong := slices.DeleteFunc(slices.Clone(s.wrongLists), func(w checker.WrongLists) bool {
			return w.Holder != lane.Node
		})
		all = append(all, plots.Block{Lane: lane, Application: true, WrongLists: wrongPeriods(wrong)})
	}
	return all
}

// experienced returns an operation's outcome for its client. A success after a long wait is no sign of health, and a
// swap that found another value is no sign of trouble.
func experienced(o *model.Operation) plots.Outcome {
	outcome := outcomeOf(o.Completed.Phase)
	if data := o.Completed.Data; data != nil && data.Mismatch {
		outcome = plots.OK
	}
	if outcome == plots.OK && o.Completed.T-o.Invoked.T >= facts.Noticeable {
		return plots.Unknown
	}
	return outcome
}

// callRows lists the rows of calls in their order. Each has its names from the finest grouping to the coarsest.
var callRows = []struct {
	kinds []checker.Kind
	names [3]string
}{
	{[]checker.Kind{checker.PersistentWrite}, [3]string{"persistent writes", "writes", "calls"}},
	{[]checker.Kind{checker.LinearizableRead, checker.LocalRead}, [3]string{"persistent reads", "reads", "calls"}},
	{[]checker.Kind{checker.EphemeralWrite, checker.Heartbeat}, [3]string{"ephemeral writes", "writes", "calls"}},
	{[]checker.Kind{checker.EphemeralRead}, [3]string{"ephemeral reads", "reads", "calls"}},
	{[]checker.Kind{checker.StoreWrite}, [3]string{"writes", "writes", "calls"}},
	{[]checker.Kind{checker.StoreRead}, [3]string{"reads", "reads", "calls"}},
	{[]checker.Kind{""}, [3]string{"calls", "calls", "calls"}}, // a Go test's counters, queues, leases and models
}

// callKind returns the finest name of an operation's row, or "" for an observer's poll.
func (s *story) callKind(o *model.Operation) string {
	if kind, ok := checker.KindOf(o.Invoked); ok || s.fromTest() {
		for _, row := range callRows {
			if slices.Contains(row.kinds, kind) {
				return row.names[0]
			}
		}
	}
	return ""
}

// mergeKinds renames the blocks' operations by the finest grouping that fits into a number of rows, and returns its
// names. A narrow picture has no room for the long names of the finest.
func mergeKinds(blocks []plots.Block, rows int, narrow bool) (kinds []string) {
	renamed, called := map[string]string{}, 0
	for _, b := range blocks {
		called += min(len(b.Operations), 1)
		for _, o := range b.Operations {
			renamed[o.Kind] = o.Kind
		}
	}
	for level := range callRows[0].names {
		kinds = nil
		for _, row := range callRows {
			if renamed[row.names[0]] == "" {
				continue
			}
			renamed[row.names[0]] = row.names[level]
			if !slices.Contains(kinds, row.names[level]) {
				kinds = append(kinds, row.names[level])
			}
		}
		if called*len(kinds) <= rows && (level > 0 || !narrow) {
			break
		}
	}
	for _, b := range blocks {
		for i, o := range b.Operations {
			b.Operations[i].Kind = renamed[o.Kind]
		}
	}
	return kinds
}

// wrongPeriods joins overlapping periods, each from its Since. A label has the largest count of each flaw.
func wrongPeriods(wrong []checker.WrongLists) (all []plots.Window) {
	wrong = slices.Clone(wrong)
	for i := range wrong {
		wrong[i].From = cmp.Or(wrong[i].Since, wrong[i].From)
	}
	slices.SortStableFunc(wrong, func(a, b checker.WrongLists) int { return cmp.Compare(a.From, b.From) })
	for len(wrong) > 0 {
		period, counts := wrong[0].Window, map[string]int{}
		var flaws []string
		for ; len(wrong) > 0 && wrong[0].From <= period.To; wrong = wrong[1:] {
			w := wrong[0]
			period.To, counts[w.Flaw], flaws = max(period.To, w.To), max(counts[w.Flaw], w.Instances),
				append(flaws, w.Flaw)
		}
		flaws = words.SortedNames(flaws)
		for i, flaw := range flaws {
			flaws[i] = fmt.Sprint(counts[flaw], " ", flaw)
		}
		all = append(all, plots.Window{
			From: fromMilliseconds(period.From), Until: fromMilliseconds(period.To), Label: strings.Join(flaws, ", "),
		})
	}
	return all
}

// maxAffected returns maxBlocks of the blocks, in their order. It prefers the nodes that show a violation, then
// leaders, and then the nodes that were down, wrong or failing for longest.
func maxAffected(blocks []plots.Block, violations []plots.Violation) []plots.Block {
	rank, trouble := map[string]int{}, map[string]time.Duration{}
	for _, b := range blocks {
		for _, s := range b.Stretches {
			switch s.State {
			case plots.Leader:
				rank[b.Node] = 1
			case plots.Down, plots.Paused, plots.DownButListed, plots.PartlyListed, plots.Unlisted, plots.OutOfDate,
				plots.NoList:
				trouble[b.Node] += s.Until - s.From
			}
		}
		for _, w := range b.WrongLists {
			trouble[b.Node] += w.Until - w.From
		}
		for _, o := range b.Operations {
			if o.Outcome != plots.OK {
				trouble[b.Node] += max(o.Took, facts.Noticeable)
			}
		}
	}
	for _, v := range violations {
		rank[v.Node] = 2
	}
	chosen := slices.SortedStableFunc(slices.Values(blocks), func(a, b plots.Block) int {
		return cmp.Or(cmp.Compare(rank[b.Node], rank[a.Node]), cmp.Compare(trouble[b.Node], trouble[a.Node]))
	})[:maxBlocks]
	return slices.DeleteFunc(slices.Clone(blocks), func(b plots.Block) bool {
		return !slices.ContainsFunc(chosen, func(one plots.Block) bool { return one.Node == b.Node })
	})
}

// readWrongLists returns the periods of wrong lists. Older builds did not store them, so it measures such runs again.
func (s *story) readWrongLists() []checker.WrongLists {
	h := s.Figures.Harm
	if len(s.Figures.WrongLists) > 0 || s.keyValue() || h != nil && h.Missing+h.Unhealthy+h.Dead+h.Stale == 0 {
		return s.Figures.WrongLists
	}
	in, _, err := checker.ReadInput(s.Folder)
	if err != nil {
		return nil // the page says what the folder lacks
	}
	return checker.Measure(in).WrongLists
}
