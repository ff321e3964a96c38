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
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/reports"
)

// recountTable compares the table and the lapses of calls of a judged run of muster's node with its records.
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
			recountCell(t, bySide.callsIn(c, cell.Row), c, cell, where)
		}
		r.recountLeader(t, c)
	}
	r.recountFaults(t, table)
	isViolated := slices.ContainsFunc(result.Verdicts, func(v verdict.Verdict) bool { return len(v.Incidents) > 0 })
	for _, l := range result.Figures.Account.Lapses {
		assert.NotEmpty(t, l.Standing, "%s: %+v", folder, *l)
		assert.True(t, isViolated || l.Standing != account.Violated, "%s: no verdict minds %+v", folder, *l)
		assert.True(t, l.Standing == account.Violated || !l.Calls.NeverRecovered, "%s: %+v", folder, *l)
	}
	for _, f := range result.Figures.Values {
		assert.NotRegexp(t, "_|%!", regression.Series{Name: f.Name, Unit: f.Unit}.Clause(), "%s has no phrase", f.Name)
	}

	var screen strings.Builder
	require.NoError(t, reports.Table(&screen, []reports.Result{result}, false))
	if result.AsExpected() {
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

// recountCell checks the counts of a cell, and that its calls bear out what it says of its lapses.
func recountCell(t *testing.T, calls []model.Operation, c account.Column, cell account.Cell, where string) {
	var prompt, slow, failed int
	for _, o := range calls {
		switch {
		case o.Completed.NotRegistered:
		case !succeeded(o) || o.Completed.T > c.To:
			failed++
			isAfterRecovery := cell.Recovery != nil && o.Invoked.T > cell.Recovery.Calls.ServedAfter+time.Second
			assert.False(t, isAfterRecovery, "%s failed after it was back", where)
			assert.LessOrEqual(t, o.Invoked.T, cell.Failing.To, where)
		case failedOrHung(o):
			slow++
		default:
			prompt++
		}
		isServed := succeeded(o) && o.Completed.T <= c.To
		assert.False(t, isServed && slices.Contains(cell.Stopped, nodeOf(o)), where)
	}
	assert.Equal(t, []int{prompt, slow, failed}, []int{cell.Prompt, cell.Slow, cell.Failed + cell.Open}, where)
	if c.Role == account.Down || c.Role == account.Paused {
		assert.False(t, cell.WasServed(), where)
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
	length := c.Leader.Vacancy.Length()
	assert.True(t, length == 0 || r.isBetweenEvents(length, c), "%s: no leader for %v", r.Folder, length)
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
