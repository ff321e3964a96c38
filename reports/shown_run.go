package reports

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/records"
	"muster/model/run"
	"muster/reports/plots"
)

// shownRun holds the contents of a run folder.
type shownRun struct {
	Result
	plan    run.Plan
	history model.History
	joined  []model.Operation                  // see operations
	byRow   map[account.Row][]*model.Operation // see calls
	places  *history.Places                    // see nodeFor
	// absentFiles names the files that the folder lacks and that a picture or table would need.
	absentFiles  []string
	events       []run.NodeEvent
	clocks       []run.ClockSample
	delays       []run.Delay
	timeline     plots.Timeline
	applications []plots.Lane
	names        map[string]string // node names by address
}

// readShownRun reads a run folder. It requires run.json, a finished run's plan.json and every file with a checksum.
// Other files may be missing, but not damaged.
func readShownRun(ctx context.Context, folder run.Folder) (*shownRun, error) {
	result, err := ReadResult(folder)
	if err != nil {
		return nil, err
	}
	if err := folder.Intact(result.Run); err != nil {
		return nil, err
	}
	s := &shownRun{Result: result.withFigures()}
	if s.plan, err = folder.ReadPlan(); err != nil {
		return nil, fmt.Errorf("reading a run's plan: %w", err)
	}
	if !facts.RecordsEffects(result.Run) {
		if in, _, err := checker.ReadInput(folder); err == nil { // otherwise the page says what the folder lacks
			s.plan = in.Plan
		}
	}
	s.history, err = records.Read(folder)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		s.absentFiles = append(s.absentFiles, run.HistoryFile)
	case err != nil:
		return nil, fmt.Errorf("reading a run's history: %w", err)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if s.events, err = folder.NodeEvents(); err != nil {
		return nil, fmt.Errorf("reading the nodes' logs: %w", err)
	}
	if s.delays, err = folder.Delays(); err != nil {
		return nil, fmt.Errorf("reading a run's delays: %w", err)
	}
	return s, s.complete()
}

// complete adds what the checkers do not read to a run with its plan, history, events and delays.
func (s *shownRun) complete() (err error) {
	if s.clocks, err = s.Folder.ReadClocks(); err != nil {
		return fmt.Errorf("reading a run's clocks: %w", err)
	}
	for _, name := range []string{run.LogsFolder, run.ClocksFile} {
		if _, err := os.Stat(s.Folder.Path(name)); err != nil {
			s.absentFiles = append(s.absentFiles, name)
		}
	}
	s.timeline = plots.Timeline{Lasted: s.lasted(), Began: s.Run.Began}
	s.timeline.Windows = windows(s.plan, s.timeline.Lasted)
	s.applications = s.applicationLanes()
	s.names = s.nodeNames()
	return nil
}

// operations returns the history's operations, cached.
func (s *shownRun) operations() []model.Operation {
	if s.joined == nil {
		s.joined = s.history.Operations()
	}
	return s.joined
}

// lapses returns the run's stored lapses.
func (s *shownRun) lapses() []*account.Lapse {
	return slices.DeleteFunc(slices.Clone(cmp.Or(s.Figures.Account, &account.Account{}).Lapses),
		func(l *account.Lapse) bool { return l == nil }) // figures.json may be damaged
}

// nodeFor returns the node for whose side the table counts a call.
func (s *shownRun) nodeFor(o *model.Operation) string {
	if s.places == nil {
		s.places = history.PlacesOf(history.Input{Run: s.Run, Plan: s.plan}.Indexed())
	}
	return s.places.NodeFor(o)
}

// calls returns the operations that the pictures show, by row: the prompt successes, and the calls of the lapses.
func (s *shownRun) calls() map[account.Row][]*model.Operation {
	if s.byRow != nil {
		return s.byRow
	}
	type track struct {
		account.Row
		node string
	}
	troubled := map[track][]facts.Span{}
	for _, l := range s.lapses() {
		if key := (track{l.Row, l.Viewer}); l.Place == account.AtNode && l.IsOfCalls() {
			troubled[key] = append(troubled[key], l.Span())
		}
	}
	for key, spans := range troubled {
		troubled[key] = facts.Joined(spans)
	}
	s.byRow = map[account.Row][]*model.Operation{}
	for _, o := range s.measured() {
		row, hasRow := s.design().RowOf(&o.Invoked)
		isInLapse := len(facts.Took(o).Among(troubled[track{row, s.nodeFor(o)}])) > 0
		if hasRow && !facts.FoundNoInstance(o) && (isInLapse || !account.IsTroubled(o) || s.Figures.Account == nil) {
			s.byRow[row] = append(s.byRow[row], o)
		}
	}
	return s.byRow
}

// measured returns the operations that the figures count, without what muster cut short.
func (s *shownRun) measured() (counted []*model.Operation) {
	operations := s.operations()
	for i := range operations {
		if o := &operations[i]; !facts.IsCutShort(o, s.Run.Lasted) {
			counted = append(counted, o)
		}
	}
	return counted
}

// keyValue reports whether the run's clients used keys and values, and no services.
func (s *shownRun) keyValue() bool {
	if len(s.applications) > 0 {
		return false
	}
	return s.fromTest() || len(s.history.Records) > 0 &&
		!slices.ContainsFunc(s.history.Records, func(r model.Record) bool { return r.Service != model.Service{} })
}

// lasted returns the run's length. For a killed run it is the time of the last record.
func (s *shownRun) lasted() time.Duration {
	last := max(s.Run.Lasted, s.history.Header.End)
	if last > 0 {
		return last
	}
	if n := len(s.history.Records); n > 0 {
		last = s.history.Records[n-1].T
	}
	if n := len(s.events); n > 0 {
		last = max(last, s.events[n-1].T)
	}
	return last
}

// nodeNames maps addresses to node names, from run.json and the nodes' logs.
func (s *shownRun) nodeNames() map[string]string {
	names := map[string]string{}
	hosts := map[string]int{}
	for _, m := range s.Run.Machines {
		hosts[hostOf(m.Address)]++
	}
	for _, m := range s.Run.Machines {
		if m.Role != "node" {
			continue
		}
		names[m.Address], names[m.Name] = m.Name, m.Name
		if host := hostOf(m.Address); hosts[host] == 1 {
			names[host] = m.Name
		}
	}
	for _, e := range s.events {
		if address := e.Text("node"); address != "" {
			names[address] = e.Machine
		}
	}
	return names
}

// nodeName returns the name of the node at an address, or the address if it is unknown.
func (s *shownRun) nodeName(address string) string {
	return cmp.Or(s.names[address], s.names[hostOf(address)], address)
}

// hostOf returns an address without its port, if it has one.
func hostOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return address
}

// windows returns the times in which faults were in force.
func windows(plan run.Plan, lasted time.Duration) []plots.Window {
	var all []plots.Window
	for i, injection := range plan.Injections {
		if isDrawn(injection) {
			all = append(all, windowOf(plan, i, lasted))
		}
	}
	return all
}

// isDrawn is false for a step that was skipped, or that only ends faults.
func isDrawn(injection run.Injection) bool { return !injection.Ends() && injection.Skipped == "" }

// windowOf returns the time in which the i-th injected fault was in force.
func windowOf(plan run.Plan, i int, lasted time.Duration) plots.Window {
	injection := plan.Injections[i]
	w := plots.Window{
		From: injection.At, Until: endOf(plan, i, lasted), Label: cmp.Or(injection.Text, string(injection.Kind)),
		Family: injection.Kind.Family(),
	}
	if !injection.HadEffect {
		w.Label += " (no effect)"
	} else if injection.Assumed {
		w.Label += " (assumed)"
	}
	return w
}

// endOf returns when the i-th injected fault ended. Without an Until, that is the next fault that undoes it, or the end
// of the run.
func endOf(plan run.Plan, i int, lasted time.Duration) time.Duration {
	injection := plan.Injections[i]
	if injection.Until > 0 {
		return injection.Until
	}
	for _, later := range plan.Injections[i+1:] {
		if later.Skipped == "" && undoes(later, injection) {
			return later.At
		}
	}
	return lasted
}

// undoes reports whether one injected fault ends another.
func undoes(later, earlier run.Injection) bool {
	if later.IsSelective || !slices.Contains(earlier.Kind.UndoneBy(), later.Kind) {
		return false
	}
	return later.Kind.Has(run.HealsNetwork) || share(later.Machines, earlier.Machines)
}

// share reports whether two lists of machines have one in common. An empty list means all machines.
func share(some, others []string) bool {
	return len(some) == 0 || len(others) == 0 ||
		slices.ContainsFunc(some, func(one string) bool { return slices.Contains(others, one) })
}
