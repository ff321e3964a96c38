package reports

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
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

func (s *shownRun) showOverview(narrow bool) shownOverview {
	shown := shownOverview{Narrow: narrow}
	shown.Picture, shown.Axis, shown.Areas = s.overview(narrow).Draw()
	return shown
}

// maxBlocks limits the nodes in an overview, and the applications.
const maxBlocks = 7

// The blocks for what belongs to no node.
const anyNode, subscribers = "any node", "subscribers"

// overview gathers the data of the run's overview.
func (s *shownRun) overview(narrow bool) plots.Overview {
	o := plots.Overview{Timeline: s.timeline, Narrow: narrow, Clocks: s.offsets()}
	for _, v := range s.violated() {
		mark := plots.Violation{At: s.timeline.Lasted, Property: string(v.Property)}
		if at := slices.IndexFunc(v.Evidence, func(e verdict.Evidence) bool { return e.T > 0 }); at >= 0 {
			mark.At, mark.Node = v.Evidence[at].T, v.Evidence[at].Node
			mark.Group = s.pathOf(v.Evidence[at]).Title()
		}
		o.Violations = append(o.Violations, mark)
	}
	o.Windows = s.withSilences(o.Windows)
	o.Kinds = []string{
		string(account.Writes), string(account.Heartbeats), string(account.Reads), string(account.Lists),
		string(account.Others),
	}
	lanes := s.lanes()
	for _, path := range []account.Path{account.Raft, account.Distro, account.Only} {
		blocks := s.blocks(path, lanes)
		showsRoles := path == s.design().PathOf(false)
		if !showsRoles && !slices.ContainsFunc(blocks, hasData) {
			continue
		}
		if len(lanes) > maxBlocks {
			blocks = append(maxAffected(blocks[:len(lanes)], o.Violations), blocks[len(lanes):]...)
			o.Note = fmt.Sprintf("The %d most affected of %d nodes.", maxBlocks, len(lanes))
		}
		for _, b := range blocks {
			b.Group = path.Title()
			if !showsRoles {
				b.Stretches = nil
			}
			o.Blocks = append(o.Blocks, b)
		}
	}
	applications := s.applicationBlocks()
	if count := len(applications); count > maxBlocks {
		applications = maxAffected(applications, o.Violations)
		o.Note = strings.TrimSpace(fmt.Sprintf("The %d most affected of %d applications. %s", maxBlocks, count, o.Note))
	}
	o.Blocks = append(applications, o.Blocks...)
	return o
}

// pathOf returns the path of the service that a piece of evidence names, or else of its operation. It returns
// account.Only if it names neither.
func (s *shownRun) pathOf(e verdict.Evidence) account.Path {
	design := s.design()
	for i := range s.history.Records {
		r := &s.history.Records[i]
		isOfService := e.Service != nil && r.Service == *e.Service
		isOperation := e.Service == nil && e.Op != 0 && r.Client == e.Client && r.Op == e.Op
		if r.Phase != model.Invoke || !isOfService && !isOperation {
			continue
		}
		switch row, hasRow := design.RowOf(r); {
		case hasRow && isOfService:
			return design.PathOf(r.Ephemeral)
		case hasRow:
			return row.Path
		}
	}
	return account.Only
}

// withSilences adds the period in which clients fell silent to the faults. The load causes that, so no plan has it.
func (s *shownRun) withSilences(faults []plots.Window) []plots.Window {
	w, clients := plots.Window{Family: run.MachineFamily}, map[string]bool{}
	for i := range s.history.Records {
		if r := &s.history.Records[i]; r.Call == model.ClientSilent && !model.IsSteady(r.Client) {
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

func hasData(b plots.Block) bool { return len(b.Operations)+len(b.WrongLists) > 0 }

// blocks returns a path's block for each node, and then those for unknown nodes and for subscribers, if they have data.
func (s *shownRun) blocks(path account.Path, lanes []plots.Lane) (all []plots.Block) {
	index := map[string]int{}
	for _, lane := range lanes {
		remark := strings.TrimSpace(s.Run.ZoneOf(lane.Node) + " " + s.addresses()[lane.Node])
		index[lane.Node], all = len(all), append(all, plots.Block{Lane: lane, Address: remark})
	}
	nodes := len(all)
	all = append(all, plots.Block{Lane: plots.Lane{Node: anyNode}}, plots.Block{Lane: plots.Lane{Node: subscribers}})
	blockOf := func(node string) int {
		if i, known := index[node]; known {
			return i
		}
		return nodes
	}
	for _, row := range account.Rows {
		if row.Path != path {
			continue
		}
		for _, o := range s.calls()[row] {
			b := &all[blockOf(s.nodeFor(o))]
			b.Operations = append(b.Operations, plots.Operation{
				Kind: string(row.Use), Invoked: o.Invoked.T, Took: o.Completed.T - o.Invoked.T, Outcome: experienced(o),
			})
		}
	}
	ofPath := s.wrongLists(func(l *account.Lapse) bool { return l.Path == path && l.Place != account.AtConsumer })
	wrong, blocks := facts.Grouped(ofPath, func(l *account.Lapse) int {
		if l.Place == account.AtSubscriber {
			return nodes + 1
		}
		return blockOf(l.Viewer)
	}, cmp.Compare[int])
	for _, i := range blocks {
		all[i].WrongLists = wrongPeriods(wrong[i])
	}
	empty := func(b plots.Block) bool { return !hasData(b) }
	return append(all[:nodes], slices.DeleteFunc(all[nodes:], empty)...)
}

// applicationBlocks returns a block for each provider and consumer.
func (s *shownRun) applicationBlocks() (all []plots.Block) {
	for _, lane := range s.applications {
		wrong := s.wrongLists(func(l *account.Lapse) bool { return l.Viewer == lane.Node })
		all = append(all, plots.Block{Lane: lane, Application: true, WrongLists: wrongPeriods(wrong)})
	}
	return all
}

// experienced returns an operation's outcome for its client. A success after a long wait is no sign of health.
func experienced(o *model.Operation) plots.Outcome {
	outcome := outcomeOf(o)
	if outcome == plots.OK && o.Completed.T-o.Invoked.T >= facts.Noticeable {
		return plots.Unknown
	}
	return outcome
}

// wrongLists returns some of the lapses of lists. It leaves out those that kept their bound.
func (s *shownRun) wrongLists(selects func(*account.Lapse) bool) []*account.Lapse {
	return slices.DeleteFunc(slices.Clone(s.lapses()), func(l *account.Lapse) bool {
		isHarm := slices.Contains(account.Flaws, l.Kind) && (l.Listing.IsLate || l.IsRejected())
		return !isHarm || !selects(l)
	})
}

// wrongPeriods joins the sorted lapses that overlap. A label names the flaws. It has no counts, which would differ from
// those of the table's periods.
func wrongPeriods(lapses []*account.Lapse) (all []plots.Window) {
	for len(lapses) > 0 {
		period := plots.Window{From: lapses[0].From, Until: lapses[0].From}
		var flaws []string
		for ; len(lapses) > 0 && lapses[0].From <= period.Until; lapses = lapses[1:] {
			period.Until = max(period.Until, lapses[0].To)
			flaws = append(flaws, string(lapses[0].Kind))
		}
		period.Label = strings.Join(words.SortedNames(flaws), ", ")
		all = append(all, period)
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
