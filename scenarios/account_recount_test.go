package scenarios_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model"
	"muster/reports"
)

// recountAccount checks that each outage of a run's account is true, that it lacks none, and that the table, the
// objectives and the figures give an outage the same times.
func (r *records) recountAccount(t *testing.T, result reports.Result) {
	all := result.Figures.Account.Outages
	isViolated := slices.ContainsFunc(result.Verdicts, func(v verdict.Verdict) bool {
		return v.Outcome == verdict.Violated
	})
	for _, o := range all {
		r.recountOutage(t, o)
		assert.Contains(t, account.Standings, o.Standing, "%s: %+v", r.Folder, o)
		assert.True(t, isViolated || o.Standing != account.Violated, "%s: no verdict minds %+v", r.Folder, o)
		assert.True(t, o.Standing == account.Violated || !o.NeverRecovered, "%s: %+v", r.Folder, o)
	}
	for _, row := range account.Rows {
		r.findOmittedOutages(t, row, all)
	}
	compareTimes(t, result)
	r.recountWriteOutage(t, result.Figures.Impacts)
}

// recountOutage checks the times of an outage, and returns its calls that failed or hung.
func (r *records) recountOutage(t *testing.T, o account.Outage) (failed []model.Operation) {
	hasEnd := false
	for _, call := range r.operations {
		isPinned := model.IsPinned(call.Invoked.Client)
		isOfRow := o.Use == "" || r.rowOf(call) == o.Row
		isThere := o.Node == "" || cmp.Or(call.Completed.Node, call.Invoked.Node) == o.Node
		isOtherSuccess := succeeded(call) && isPinned
		isAlike := o.Has(r.kindOf(call)) && !isOtherSuccess
		isOfKind := !o.IsPartial || isAlike
		if !isOfRow || !isThere || !isOfKind || call.Completed.NotRegistered {
			continue
		}
		done := call.Completed.T
		isInside := o.From <= call.Invoked.T && done < o.To
		assert.False(t, isInside && succeeded(call), "%s: a call succeeded at %v, in %+v", r.Folder, done, o)
		hasEnd = hasEnd || done == o.To
		isOpen := done >= o.From && call.Invoked.T > o.From-time.Second && call.Invoked.T < o.From
		isBeforeEnd := call.Invoked.T < o.To || done == o.To
		isSentInside := o.From <= call.Invoked.T && isBeforeEnd
		isTried := isSentInside || isOpen
		insists := isPinned && o.Node == "" && !succeeded(call)
		if failedOrHung(call) && isTried && !insists {
			failed = append(failed, call)
		}
	}
	assert.True(t, hasEnd, "%s: no call ended with %+v", r.Folder, o)
	if assert.NotEmpty(t, failed, "%s: nothing failed in %+v", r.Folder, o) {
		assert.Less(t, (failed[0].Invoked.T - o.From).Abs(), time.Second+1, "%s: %+v", r.Folder, o)
	}
	return failed
}

// findOmittedOutages checks that an outage covers each series of five failures of clients over a second, in which no
// call of the row succeeded.
func (r *records) findOmittedOutages(t *testing.T, row account.Row, all []account.Outage) {
	calls := r.callsIn(account.Column{Nodes: r.Run.Nodes(), To: r.Run.Lasted}, row)
	slices.SortStableFunc(calls, func(a, b model.Operation) int { return cmp.Compare(a.Completed.T, b.Completed.T) })
	var failed []model.Operation
	var served time.Duration
	for _, call := range calls {
		isOfClient := r.kindOf(call) != "" && !model.IsPinned(call.Invoked.Client)
		switch {
		case succeeded(call):
			failed = nil
			served = call.Completed.T
		case isOfClient && !call.Completed.NotRegistered && call.Invoked.T >= served && !r.isStopped(call):
			failed = append(failed, call)
		}
		if len(failed) != 5 || call.Completed.T-failed[0].Invoked.T < time.Second {
			continue
		}
		assert.True(t, slices.ContainsFunc(all, func(o account.Outage) bool {
			return o.Row == row && o.Node == "" && o.From <= call.Completed.T && failed[0].Invoked.T <= o.To
		}), "%s: the account lacks an outage of %s before %v", r.Folder, row.Title(), call.Completed.T)
	}
}

// isStopped reports whether a fault stopped a machine of the clients during a call.
func (r *records) isStopped(call model.Operation) bool {
	for _, s := range r.Plan.Injections {
		ofClients := slices.ContainsFunc(s.Machines, func(name string) bool { return len(r.Run.Clients[name]) > 0 })
		overlaps := s.At <= call.Completed.T && call.Invoked.T < cmp.Or(s.Until, r.Run.Lasted)
		if s.Kind.Stops() && ofClients && overlaps {
			return true
		}
	}
	return false
}

// compareTimes checks that whatever gives the time of an outage of the cluster gives that of the account.
func compareTimes(t *testing.T, result reports.Result) {
	f := result.Figures
	for _, o := range f.Account.Outages {
		if o.Node != "" || o.Use != account.Writes {
			continue
		}
		if o.Path != account.Raft || o.IsPartial || o.IsOngoing || o.EndsUnseen {
			continue
		}
		for _, failover := range f.Failovers {
			if (time.Duration(failover.At*1e6) - o.From).Abs() < time.Microsecond {
				assert.InDelta(t, o.Length().Seconds(), *failover.Write/1000, 1e-3, result.Folder)
			}
		}
		for _, side := range f.Paths.Sides {
			if cell := side.Cells[0]; side.Role == account.Majority && side.From == o.From && cell.Back != nil {
				assert.Equal(t, o.Length(), cell.Back.After, result.Folder)
			}
		}
	}
}

// recountWriteOutage checks the figure of the objective, which counts only the clients that may change their node.
func (r *records) recountWriteOutage(t *testing.T, impacts []verdict.Impact) {
	hasOneSide := len(r.Run.Clients) == 0
	for _, impact := range impacts {
		if impact.Name != "write_outage" || impact.Value < 1000 || !hasOneSide {
			continue
		}
		from, to := impact.Began, impact.Began+time.Duration(impact.Value*1e6)
		var begins, ends bool
		served := map[model.Call]bool{}
		var failed []model.Call
		for _, o := range r.operations {
			row := r.rowOf(o)
			isOfPath := impact.Path == "" || strings.EqualFold(string(row.Path), impact.Path)
			if model.IsPinned(o.Invoked.Client) || row.Use != account.Writes || !isOfPath {
				continue
			}
			isInside := from <= o.Invoked.T && o.Completed.T < to-time.Millisecond
			served[o.Invoked.Call] = served[o.Invoked.Call] || isInside && succeeded(o)
			if failedOrHung(o) && from-time.Second <= o.Invoked.T && o.Invoked.T < to {
				failed = append(failed, o.Invoked.Call)
				begins = begins || (o.Invoked.T-from).Abs() <= time.Second
			}
			ends = ends || (o.Completed.T-to).Abs() < time.Millisecond
		}
		stopped := slices.ContainsFunc(failed, func(call model.Call) bool { return !served[call] })
		assert.True(t, begins && ends && stopped, "%s: %v %v %v: %+v", r.Folder, begins, ends, stopped, impact)
	}
}
