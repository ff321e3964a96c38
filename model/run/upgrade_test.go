package run

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

// The sentences are spelled out as older builds stored them.
func TestEndingOfOlderRuns(t *testing.T) {
	for sentence, want := range map[string]End{
		"":                                       {},
		"whoever ran it stopped it at 3s":        {Kind: Canceled},
		"not over: it still runs, or was killed": {Kind: Unfinished},
		"booting the live stage: no such file":   {Kind: Aborted},
		"the program on n2 ended at 3s though no fault struck it: exit status 2, panic: no log (index 7) " +
			"(what it said is in logs/n2.jsonl)": {Exited, "n2", "exit status 2, panic: no log (index 7)"},
		"the program on clients ended at 1m3s though no fault struck it: killed": {Exited, "clients", "killed"},
	} {
		require.Equal(t, want, Run{Interrupted: sentence}.Ending(), sentence)
	}
	typed := End{Kind: InjectionFailed}
	require.Equal(t, typed, Run{Interrupted: ProgramEnded("n1"), End: typed}.Ending(), "the sentence is not parsed")
}

func TestSkipCauseOfOlderPlans(t *testing.T) {
	folder := Folder(t.TempDir())
	require.NoError(t, folder.WriteJSON(PlanFile, Plan{Format: Format, Injections: []Injection{
		{Skipped: "this stage cannot strike it: all processes of a host share its clock"},
		{Skipped: "no node says that it leads"},
		{Skipped: "this stage cannot strike it", SkipCause: SkipNoTarget},
	}}))
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	for i, want := range []SkipCause{SkipUnsupported, "", SkipNoTarget} {
		require.Equal(t, want, plan.Injections[i].SkipCause)
	}
}

func TestSidesOfOlderPlans(t *testing.T) {
	folder := Folder(t.TempDir())
	require.NoError(t, folder.WriteJSON(PlanFile, Plan{Format: Format, Injections: []Injection{
		{Kind: KindPartition, Text: "partition n1 (leader), n2 | n3", Machines: []string{"n1", "n2", "n3"}},
	}}))
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Equal(t, [][]string{{"n1", "n2"}, {"n3"}}, plan.Injections[0].Sides)
}

func TestClosingOfOlderRuns(t *testing.T) {
	r := Run{
		Machines: []Machine{{Name: "p1", Role: RoleProvider}, {Name: "p2", Role: RoleProvider}},
		Details:  []byte(`{"applications": {"provider": "./provider"}}`),
	}
	h := model.History{Records: []model.Record{
		{T: 1, Call: model.ProviderStarted, Client: "p1"},
		{T: 2, Call: model.NodeListed, Names: []string{"p1"}},
		{T: 3, Call: model.ProviderStarted, Client: "p2"},
	}}
	upgraded := r.Upgraded(h)
	require.EqualValues(t, 3, upgraded.ClosingBegan)
	require.Equal(t, upgraded, upgraded.Upgraded(model.History{}), "a complete run stays as it is")
}

func TestReplayOfOlderRuns(t *testing.T) {
	folder := Folder(t.TempDir())
	again := CommandLine("replay", string(folder))
	for _, c := range []struct{ scenario, stored, want string }{
		{"calm", "simulate calm --seed 4", "simulate calm --seed 4"},
		{"nats-7564", "find nats-7564 --seed 4", "simulate --registry nats-7564 --seed 4"},
		{"nats-7564", "find nats-7564 --seed 4 --fixed", "simulate --registry nats-7564@fixed --seed 4"},
		{"etcd", "find etcd --seed 4 --release v3.5.7", "simulate --registry etcd-store@v3.5.7 --seed 4"},
		{"etcd", "find etcd --seed 4", "simulate --registry etcd-store@v3.7.4 --seed 4"},
		{"", "find kitex#11 --seed 4 --seeds 1 --fixed", "explore --registry kitex#11@fixed --seed 4 --runs 1"},
		{"raft", "find 'my runs/run3-seed4' --seed 4", again},
		{"raft-shrunk", "find raft-shrunk --seed 4", again},
	} {
		stored := Run{Format: Format, Scenario: c.scenario, Replay: "muster " + c.stored}
		stored.Options = map[string]string{OptionServerVersion: "v3.7.4"}
		require.NoError(t, folder.WriteJSON(RunFile, stored))
		r, err := folder.ReadRun()
		require.NoError(t, err)
		require.Equal(t, "muster "+c.want, r.Replay)
	}
}
