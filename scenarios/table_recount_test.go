package scenarios_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/measure"
	"muster/model"
	"muster/model/run"
	"muster/reports"
)

// recountTable compares the table of a judged run of muster's node with its records, and with what the picture and
// comparisons are made from.
func recountTable(t *testing.T, folder run.Folder) {
	in, _, err := checker.ReadInput(folder)
	require.NoError(t, err)
	result, err := reports.ReadResult(folder)
	require.NoError(t, err)
	r := &records{Input: in, operations: in.History.Operations()}
	table, bySide := result.Figures.Paths, r.onTheClientsSides()
	for _, c := range table.Columns() {
		for _, cell := range c.Cells {
			where := fmt.Sprintf("%s: %v at %v from %v", folder, cell.Row, c.Nodes, c.From)
			calls := bySide.callsIn(c, cell.Row)
			recountCell(t, calls, c, cell, where)
			isNotDrawn := func(o model.Operation) bool { return !result.Figures.Account.Counts(&o) }
			assert.Len(t, slices.DeleteFunc(calls, isNotDrawn), cell.Calls(), "%s: the plots show other calls", where)
			compareWithPicture(t, result.Figures, c, cell, where)
		}
		r.recountLeader(t, c)
	}
	compareWithHarm(t, result.Figures)
	r.recountFaults(t, table)
	r.recountAccount(t, result)

	var screen strings.Builder
	require.NoError(t, reports.Table(&screen, []reports.Result{result}, false))
	if result.AsExpected() {
		if slices.Contains([]string{"calm", "leader-isolated", "leader-killed"}, in.Run.Scenario) {
			assert.LessOrEqual(t, strings.Count(screen.String(), "\n"), 15, screen.String())
		}
		assert.NotRegexp(t, "wrong  |never recovered", screen.String())
	}
}

// onTheClientsSides returns the records with each call that a cut has hit at the node beside its client.
func (r *records) onTheClientsSides() *records {
	moved := *r
	moved.operations = slices.Clone(r.operations)
	for i, o := range r.operations {
		if len(r.Run.Clients) == 0 || !failedOrHung(o) {
			continue
		}
		client := r.machineOf(o.Invoked.Client)
		for _, s := range r.Plan.Injections {
			isCut := s.Kind.Cuts() && !s.Partial() && slices.Contains(s.Links[client.Name], nodeOf(o))
			if isCut && s.At <= o.Completed.T && o.Invoked.T <= cmp.Or(s.Until, r.Run.Lasted) {
				moved.operations[i].Completed.Node = client.Beside
			}
		}
	}
	return &moved
}

func (r *records) kindOf(o model.Operation) facts.Kind {
	if o.Invoked.Call == model.Update && o.Invoked.Ephemeral && r.Run.Profile != "nacos1" {
		return facts.MetadataUpdate
	}
	kind, _ := facts.KindOf(o.Invoked)
	return kind
}

func (r *records) rowOf(o model.Operation) account.Row {
	row := account.Row{Path: account.Raft}
	if o.Invoked.Ephemeral && r.kindOf(o) != facts.MetadataUpdate {
		row.Path = account.Distro
	}
	switch o.Invoked.Call {
	case model.Register, model.Deregister, model.Update, model.ProbeWrite:
		row.Use = account.Writes
	case model.Heartbeat:
		row.Use = account.Heartbeats
	case model.Query, model.Observe:
		row.Use = account.Lists
		if r.kindOf(o) == facts.LinearizableRead {
			row.Use = account.Reads
		}
	}
	return row
}

// callsIn returns the calls of a cell. Those before a node's first start do not count.
func (r *records) callsIn(c account.Column, row account.Row) (calls []model.Operation) {
	ready := map[string]time.Duration{}
	for _, e := range r.Events {
		if e.Name == run.EventNodeReady && ready[e.Machine] == 0 {
			ready[e.Machine] = e.T
		}
	}
	for _, o := range r.operations {
		node := cmp.Or(o.Completed.Node, o.Invoked.Node)
		isInside := max(c.From, ready[node]) <= o.Invoked.T && o.Invoked.T < c.To
		isOpen := o.Completed.T > c.To || o.Completed.T == r.Run.Lasted
		tooYoung := isOpen && c.To-o.Invoked.T < time.Second
		counts := !tooYoung && o.Completed.Error != model.ClosedConnection
		if isInside && counts && slices.Contains(c.Nodes, node) && r.rowOf(o) == row {
			calls = append(calls, o)
		}
	}
	return calls
}

func recountCell(t *testing.T, calls []model.Operation, c account.Column, cell account.Cell, where string) {
	recountClients(t, calls, c, cell, where)
	successes := []time.Duration{c.From, c.To}
	back := facts.Never
	var failures []time.Duration
	for _, o := range calls {
		switch {
		case o.Completed.NotRegistered: // it shows only that a node is back
		case !succeeded(o) || o.Completed.T > c.To:
			failures = append(failures, o.Invoked.T, min(o.Completed.T, c.To))
			continue
		default:
			successes = append(successes, o.Completed.T)
		}
		if cell.Back != nil && slices.Contains(cell.Back.Nodes, cmp.Or(o.Completed.Node, o.Invoked.Node)) {
			back = min(back, o.Completed.T)
		}
	}
	assert.Equal(t, len(successes) > 2, cell.WasServed(), where)
	if cell.Back != nil {
		assert.Equal(t, back-c.From, cell.Back.After, where)
		assert.False(t, slices.ContainsFunc(calls, func(o model.Operation) bool {
			return !succeeded(o) && !o.Completed.NotRegistered && o.Invoked.T > back+time.Second
		}), "%s failed after it was back", where)
		recountIdle(t, calls, c, cell.Back, where)
	}
	for _, o := range calls {
		isServed := succeeded(o) && o.Completed.T <= c.To
		assert.False(t, isServed && slices.Contains(cell.Stopped, cmp.Or(o.Completed.Node, o.Invoked.Node)), where)
	}
	slices.Sort(successes)
	var longestPause time.Duration
	for i, at := range successes[1:] {
		longestPause = max(longestPause, at-successes[i])
	}
	if cell.Whole == nil || !cell.Whole.IsPartial {
		assert.LessOrEqual(t, cell.Outage, longestPause, where)
	}
	failing := slices.Max(append(failures, c.From)) - slices.Min(append(failures, c.To))
	isDense := len(failures)/2 >= 5 && failing >= 10*time.Second && cell.Path == account.Raft
	var triedUntil time.Duration
	for i := 0; i < len(failures); i += 2 { // an outage does not span a long time in which nobody called
		isDense = isDense && (i == 0 || failures[i]-triedUntil < facts.LongOutage)
		triedUntil = max(triedUntil, failures[i+1])
	}
	if isDense && len(successes) == 2 {
		assert.InDelta(t, failing, cell.Outage, float64(time.Second), "%s: no call succeeded", where)
	}
	if c.Role == account.Down || c.Role == account.Paused {
		assert.False(t, cell.WasServed(), where)
	}
}

// recountClients checks the counts of a cell, and the times that go with them. They leave out muster's own calls.
func recountClients(t *testing.T, calls []model.Operation, c account.Column, cell account.Cell, where string) {
	var prompt int
	var slow, failures []time.Duration
	for _, o := range calls {
		switch {
		case o.Completed.NotRegistered:
		case !succeeded(o) || o.Completed.T > c.To:
			failures = append(failures, o.Invoked.T, min(o.Completed.T, c.To))
		case failedOrHung(o):
			slow = append(slow, o.Completed.T-o.Invoked.T)
		default:
			prompt++
		}
	}
	assert.Equal(t, []int{prompt, len(slow), len(failures) / 2}, []int{cell.Prompt, cell.Slow, cell.Failed + cell.Open},
		where)
	assert.InDelta(t, slices.Max(append(slow, 0)), cell.Slowest, 1, where)
	if len(failures) > 0 {
		assert.InDelta(t, slices.Max(failures)-slices.Min(failures), cell.Failing, 1, where)
	}
}

// recountIdle checks that a recovery counts as measured only if somebody kept trying until then.
func recountIdle(t *testing.T, calls []model.Operation, c account.Column, back *account.Recovery, where string) {
	recovered := c.From + back.After
	wasTried := slices.ContainsFunc(calls, func(o model.Operation) bool {
		isThere := slices.Contains(back.Nodes, cmp.Or(o.Completed.Node, o.Invoked.Node))
		hadTrouble := !succeeded(o) || o.Completed.T-o.Invoked.T >= time.Second
		return isThere && hadTrouble && o.Invoked.T < recovered && o.Completed.T > recovered-2*time.Second
	})
	if back.Idle == 0 && back.After > 2*time.Second {
		assert.True(t, wasTried, "%s: nobody called before the recovery", where)
	}
}

// compareWithPicture checks that a cell reports a flaw exactly if the picture's episodes have one there. They also
// have the leases of clients that died after the fault.
func compareWithPicture(t *testing.T, f measure.Figures, c account.Column, cell account.Cell, where string) {
	drawn := slices.ContainsFunc(f.Paths.Episodes, func(e account.Episode) bool {
		isThere := slices.Contains(c.Nodes, e.Holder) && e.Path == cell.Path
		followsFault := c.From >= f.Paths.Sides[0].To && c.Role == account.AllNodes
		isLaterExpiry := followsFault && e.WithinLease && e.From >= c.From
		return isThere && e.From < c.To && e.To > c.From && !isLaterExpiry
	})
	if cell.Use == account.Lists && cell.WasServed() {
		assert.Equal(t, drawn, cell.Flawed != nil, where)
	}
}

// compareWithHarm checks that the picture draws each flaw that comparisons count.
func compareWithHarm(t *testing.T, f measure.Figures) {
	for _, w := range f.WrongLists {
		middle := time.Duration((w.From + w.To) / 2 * 1e6)
		assert.True(t, slices.ContainsFunc(f.Paths.Episodes, func(e account.Episode) bool {
			return e.Holder == w.Holder && e.From-time.Millisecond <= middle && middle <= e.To+time.Millisecond
		}), "the picture lacks %v", w)
	}
}

func (r *records) recountLeader(t *testing.T, c account.Column) {
	if c.Leader == nil {
		return // the table says nothing
	}
	var leaders []string
	elections := 0
	for _, e := range r.Events {
		if e.Name == run.EventRaftState && e.Text("state") == "leader" && e.T < c.To {
			leaders = append(leaders, e.Machine)
			isStart := len(leaders) == 1 && c.From == 0
			if e.T > c.From && !isStart {
				elections++
			}
		}
	}
	for _, length := range []time.Duration{c.Leader.Vacant, c.Leader.Whole} {
		assert.True(t, length == 0 || r.isBetweenEvents(length, c), "%s: no leader for %v", r.Folder, length)
	}
	if c.Leader.Node != "" {
		assert.Equal(t, leaders[len(leaders)-1], c.Leader.Node, r.Folder)
	}
	assert.Equal(t, elections, c.Leader.Elections, r.Folder)
}

// isBetweenEvents reports whether a time leads from a fault, a change of a node's state or a column's start to an
// election or the end of the column or run.
func (r *records) isBetweenEvents(length time.Duration, c account.Column) bool {
	starts, ends := []time.Duration{c.From}, []time.Duration{c.To, r.Run.Lasted}
	for _, s := range r.Plan.Injections {
		starts = append(starts, s.At)
		ends = append(ends, s.At) // a paused leader may lead on
	}
	for _, e := range r.Events {
		if e.Name == run.EventRaftState {
			starts = append(starts, e.T)
			ends = append(ends, e.T)
		}
	}
	return slices.ContainsFunc(starts, func(start time.Duration) bool { return slices.Contains(ends, start+length) })
}

// recountFaults checks that the table names each fault that was in force.
func (r *records) recountFaults(t *testing.T, table *account.Table) {
	period := table.Sides[0]
	for _, s := range r.Plan.Injections {
		if s.Harms() && s.HadEffect && s.At < period.To && cmp.Or(s.Until, facts.Never) > period.From {
			assert.True(t, slices.ContainsFunc(table.Faults, func(f account.Fault) bool {
				return f.Kind == s.Kind && slices.Equal(f.Machines, s.Machines)
			}), "%s: the table omits %s", r.Folder, s.Text)
		}
	}
}
