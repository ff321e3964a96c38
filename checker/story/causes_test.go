package story

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// leaderFails returns a run in which a fault hits the leader n2 from 15 s to 36 s, and n1 is elected at 18 s.
func leaderFails(kind run.Kind, addresses string) Input {
	const s = time.Second
	leads := map[string]any{"state": "leader"}
	in := Input{Members: []string{"n1", "n2", "n3"}, Lists: &facts.Lists{}, Events: []run.NodeEvent{
		{T: s, Machine: "n2", Name: run.EventRaftState, Attributes: leads},
		{T: 18 * s, Machine: "n1", Name: run.EventRaftState, Attributes: leads},
		{T: 50 * s, Machine: "n3", Name: run.EventNodeStart}, {T: 52 * s, Machine: "n3", Name: run.EventNodeReady},
	}}
	for i, name := range in.Members {
		in.Run.Machines = append(in.Run.Machines, run.Machine{Name: name, Address: fmt.Sprintf(addresses, i+1)})
	}
	in.Run.Machines = append(in.Run.Machines, run.Machine{Name: "clients", Role: "workload"})
	links := map[string][]string{"n2": {"n1", "n3"}}
	if kind == run.KindCut {
		links = map[string][]string{"clients": {"n2"}}
	}
	in.Plan.Injections = []run.Injection{
		{At: 15 * s, Until: 36 * s, Kind: kind, Machines: []string{"n2"}, Links: links, HadEffect: true},
	}
	return in
}

func failedWrite(second int, node string, status int, text string) *model.Operation {
	at := time.Duration(second) * time.Second
	return &model.Operation{
		Invoked:   model.Record{T: at, Client: "p1", Call: model.Register, Node: node},
		Completed: model.Record{T: at + time.Second, Phase: model.Unknown, Status: status, Error: text},
	}
}

func TestReasonsOfFailedCalls(t *testing.T) {
	const toN2 = "to 10.0.0.2:7848"
	unexplained := claim.Reason{Error: "to …"}
	for name, c := range map[string]struct {
		kind run.Kind
		call *model.Operation
		want claim.Reason
	}{
		"a dead node":     {run.KindKill, failedWrite(20, "n2", 0, ""), claim.Reason{State: claim.Down}},
		"a paused node":   {run.KindPause, failedWrite(20, "n2", 0, ""), claim.Reason{State: claim.Paused}},
		"an outage":       {run.KindOutage, failedWrite(20, "n2", 0, ""), claim.Reason{State: claim.OutOfService}},
		"a starting node": {run.KindKill, failedWrite(51, "n3", 0, ""), claim.Reason{State: claim.Starting}},
		"a minority":      {run.KindIsolate, failedWrite(20, "n2", 500, ""), claim.Reason{State: claim.CutOff}},
		"a client's link": {run.KindCut, failedWrite(20, "n2", 0, ""), claim.Reason{State: claim.Unreachable}},
		"an election":     {run.KindIsolate, failedWrite(16, "n3", 500, toN2), claim.Reason{NoLeader: true}},
		"a dead peer": {
			run.KindKill, failedWrite(20, "n3", 500, toN2), claim.Reason{Peer: "n2", State: claim.Down},
		},
		"a healed peer": {run.KindIsolate, failedWrite(40, "n3", 500, toN2), unexplained},
		"a slow link":   {run.KindSlowLink, failedWrite(20, "n3", 500, toN2), unexplained},
		"another host":  {run.KindKill, failedWrite(20, "n3", 500, "to 10.0.0.22:7848"), unexplained},
		"no answer":     {run.KindKill, failedWrite(20, "n3", 0, toN2), unexplained},
		"a rejection":   {run.KindIsolate, failedWrite(20, "n2", 403, ""), claim.Reason{Error: "status 403"}},
	} {
		require.Equal(t, c.want, newDiagnosis(leaderFails(c.kind, "10.0.0.%d:8848")).reasonFor(c.call), name)
	}
	oneLink := leaderFails(run.KindIsolate, "10.0.0.%d:8848")
	grows := leaderFails(run.KindIsolate, "10.0.0.%d:8848")
	oneLink.Plan.Injections[0].Links = map[string][]string{"n3": {"n2"}}
	require.Equal(t, claim.Reason{Peer: "n2", State: claim.BehindCut},
		newDiagnosis(oneLink).reasonFor(failedWrite(20, "n3", 500, toN2)))
	grows.Plan.Injections = append(grows.Plan.Injections, run.Injection{Kind: run.KindAddNode})
	require.Empty(t, newDiagnosis(grows).reasonFor(failedWrite(20, "n2", 500, "")).State, "it may be the only voter")
	oneHost := newDiagnosis(leaderFails(run.KindKill, "127.0.0.1:800%d"))
	require.Equal(t, []string{"n2"}, oneHost.peersIn(failedWrite(20, "n1", 500, "127.0.0.1:9->127.0.0.1:8002")))
}

func TestSummaryPutsTheCauseNextToTheOutage(t *testing.T) {
	in := leaderFails(run.KindIsolate, "10.0.0.%d:8848")
	for second := 24; second < 32; second++ {
		in.Operations = append(in.Operations, failedWrite(second, in.Members[second%3], 500, "10.0.0.2:8848"))
	}
	in.Outages = []account.Outage{{
		Row: account.Row{Use: account.Writes}, Kinds: []facts.Kind{facts.PersistentWrite},
		From: 24 * time.Second, To: 32 * time.Second, Troubled: in.Operations,
	}}
	require.Equal(t, "No persistent write succeeded from 24.0 s to 32.0 s (8.0 s): n1 and n3 still forwarded calls to "+
		"n2, which was cut off, although n1 had led since 18.0 s (5 of 8 calls); 3 went to n2 directly.",
		Write(in, nil)[0].Text)
}

func TestSummaryAmongManyDelaysBlamesNoFailover(t *testing.T) {
	in := leaderFails(run.KindCrash, "10.0.0.%d:8848")
	for i := range 300 {
		at := time.Duration(i) * 100 * time.Millisecond
		in.Delays = append(in.Delays, run.Delay{T: at, For: 50 * time.Millisecond, Machine: "n1"})
	}
	stale := verdict.Evidence{T: in.Delays[200].T + time.Millisecond, Node: "n1", Text: "a stale read"}
	summary := Write(in, []Violation{{Property: verdict.Linearizable, Evidence: []verdict.Evidence{stale}}})
	require.Equal(t, []claim.Claim{
		claim.Circumstance{Event: claim.Delayed{Delay: in.Delays[200]}},
		claim.Preceded{At: stale.T, Faults: 1, Delays: 201},
	}, slices.Concat(Claims(summary[1]), Claims(summary[2])))
}
