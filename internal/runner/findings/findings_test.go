package findings_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/findings"
	"muster/model/run"
	"muster/scenarios"
)

// Every finding can be run, under both spellings of its name.
func TestFindings(t *testing.T) {
	require.NotEmpty(t, findings.All())
	for _, f := range findings.All() {
		t.Run(f.Name, func(t *testing.T) {
			require.NoError(t, f.Scenario.Validate())
			require.NotEmpty(t, f.Symptom)
			require.NotEqual(t, f.Has, f.Fixed)
			require.DirExists(t, "../../../"+f.Has.Kind.Clients)
			require.Equal(t, verdict.Holds, f.Drawn(1).Expect[f.Property])
			for _, name := range []string{f.Name, f.Scenario.Name} {
				found, err := findings.Find(name)
				require.NoError(t, err)
				require.Equal(t, f.Name, found.Name)
			}
			for _, build := range []findings.Build{f.Has, f.Fixed, f.Release("v99.0.0")} {
				if build.Kind == nil {
					continue
				}
				options := map[string]string{"server": build.String(), "server-version": build.Version}
				_, found, ok := findings.Of(run.Run{Scenario: f.Scenario.Name + "-shrunk", Options: options})
				require.True(t, ok)
				require.Equal(t, build, found)
			}
		})
	}
	_, err := findings.Find("nats#1")
	require.ErrorContains(t, err, "muster scenarios --bugs")
}

// No finding depends on a checker's words. An exit has the server's words, and a deadlock has its functions.
func TestFindingsIgnoreTheWordsOfCheckers(t *testing.T) {
	for _, f := range findings.All() {
		if f.Property == verdict.Running || f.Property == verdict.Unblocked {
			continue
		}
		worded := verdict.Verdict{Property: f.Property, Outcome: verdict.Violated, Cause: "other", Reason: f.Symptom}
		require.False(t, f.Shows(worded), f.Name)
	}
}

// A bug is shown only by its own symptom.
func TestShows(t *testing.T) {
	violated := func(property verdict.Property, reason, evidence string) verdict.Verdict {
		return verdict.Verdict{
			Property: property, Outcome: verdict.Violated, Reason: reason,
			Evidence: []verdict.Evidence{{Text: evidence}},
		}
	}
	deadlock := func(function string) verdict.Verdict {
		v := violated(verdict.Unblocked, "a deadlock", "a goroutine waits for a lock")
		v.Evidence[0].Stack = "server.(*stream)." + function + "()"
		return v
	}
	caused := func(property verdict.Property, cause verdict.Cause, subject, reason string) verdict.Verdict {
		v := violated(property, reason, "")
		v.Cause, v.Subject = cause, subject
		return v
	}
	for _, test := range []struct {
		finding string
		verdict verdict.Verdict
		want    bool
	}{
		{"etcd#15271", violated(verdict.Watched, "a change comes twice (unique)", ""), true},
		{"etcd#15220", violated(verdict.Watched, "a change comes twice (unique)", ""), false},
		{"etcd#15271", caused(verdict.Watched, verdict.CauseWrongData, "ordered, unique", "reworded"), true},
		{"etcd#15220", caused(verdict.Watched, verdict.CauseWrongData, "unique", "(bookmarkable)"), false},
		{"etcd#18089", caused(verdict.Watched, verdict.CauseWrongData, "resumable/missed-deletion", "reworded"), true},
		{"etcd#18089", caused(verdict.Watched, verdict.CauseWrongData, "resumable/missed-write", ""), false},
		{"etcd#18089", violated(verdict.Watched, "a watch misses a deletion at its start (resumable)", ""), true},
		{"etcd#20221", caused(verdict.Watched, verdict.CauseWrongData, "resumable/too-old", "reworded"), true},
		{"etcd#17529", caused(verdict.Watched, verdict.CauseWrongData, "live, reliable/skipped", "reworded"), true},
		{"etcd#17529", caused(verdict.Watched, verdict.CauseWrongData, "reliable/altered", ""), false},
		{"raft#612", caused(verdict.Alike, verdict.CauseStale, "", "reworded"), true},
		{"raft#612", caused(verdict.Alike, verdict.CauseDiverged, "", "has not caught up"), false},
		{"raft#612", violated(verdict.Alike, "a replica has not caught up", ""), true},
		{"raft#429", caused(verdict.Running, verdict.CauseExited, "", "panic: log not found"), true},
		{"raft#429", violated(verdict.Running, "", "panic: log not found"), true},
		{"raft#429", violated(verdict.Running, "", "panic: failed to save current term"), false},
		{"raft", violated(verdict.Running, "", "panic: failed to save current term"), false},
		{"nats#7458", deadlock("getDirectRequest"), true},
		{"nats#7458", deadlock("purge"), false},
		{"raft", verdict.Verdict{Property: verdict.Alike, Outcome: verdict.Undecided}, false},
	} {
		f, err := findings.Find(test.finding)
		require.NoError(t, err)
		require.Equal(t, test.want, f.Shows(test.verdict), "%s by %v", test.finding, test.verdict)
	}
}

// A store draws valid scenarios, undoes every fault in time, and expects every guarantee to hold.
func TestStores(t *testing.T) {
	const seeds = 200
	for _, store := range findings.Stores() {
		kinds, runsWith := map[run.Kind]bool{}, map[string]int{}
		for seed := range uint64(seeds) {
			s, undrawn := store.Drawn(seed), store.Undrawn(seed)
			require.NoError(t, s.Validate(), "seed %d", seed)
			require.NoError(t, undrawn.Validate(), "seed %d", seed)
			require.Equal(t, s, store.Drawn(seed), "the seed alone decides")
			for property, outcome := range s.Expect {
				require.Equal(t, verdict.Holds, outcome, property)
			}
			require.Empty(t, s.Plan.InForce())
			for _, step := range s.Plan {
				kinds[step.Fault.Kind] = true
				require.Equal(t, !step.Fault.Kind.Ends(), step.Fault.Optional, step)
				require.True(t, step.Fault.Kind.Ends() || slices.Contains(undrawn.Draw.Kinds, step.Fault.Kind))
				require.Less(t, step.At+s.Bounds.Converge, s.Lasts)
			}
			for trait, has := range traitsOf(s) {
				if has {
					runsWith[trait]++
				}
			}
			undrawn.Plan, undrawn.Draw = s.Plan, nil
			require.Equal(t, s, undrawn)
		}
		require.Greater(t, len(kinds), 15)
		for trait, percent := range map[string]int{"overlap": 70, "majority down": 40, "slow syncs": 60} {
			require.Greater(t, 100*runsWith[trait]/seeds, percent, "%s: %s", store.Name, trait)
		}
		require.Equal(t, store.Name != "serf", runsWith["leader"] > 0, store.Name)
		options := map[string]string{"server-version": store.Has.Version}
		_, build, _ := findings.Of(run.Run{Scenario: store.Scenario.Name, Options: options})
		require.Equal(t, store.Has, build)
	}
}

// traitsOf returns what makes a store's plan hard on a server.
func traitsOf(s scenarios.Scenario) map[string]bool {
	has := map[string]bool{}
	for i, step := range s.Plan {
		faults, down := 0, 0
		for _, open := range s.Plan[:i+1].InForce() {
			if open.Fault.Kind == run.KindPreempt {
				continue
			}
			if slices.Contains(open.Fault.On, scenarios.Others) {
				has["slow syncs"] = true
			} else if faults++; open.Fault.Kind.Stops() {
				down += len(open.Fault.On)
			}
		}
		has["overlap"] = has["overlap"] || faults > 1
		has["majority down"] = has["majority down"] || 2*down > s.Cluster.Nodes
		has["leader"] = has["leader"] || slices.Contains(step.Fault.On, scenarios.Leader)
	}
	return has
}

// Preemption comes on top of what a seed draws, and the command that repeats a run says so.
func TestStoresPreempt(t *testing.T) {
	for _, store := range findings.Stores() {
		all, none, some := store.Preempting(scenarios.PreemptAll), store.Preempting(scenarios.PreemptNone), 0
		for seed := range uint64(90) {
			plain := none.Drawn(seed)
			for _, f := range []findings.Finding{all, store} {
				s := f.Drawn(seed)
				require.NoError(t, s.Validate())
				_, s.Plan = s.Plan.SplitPreemption()
				require.Equal(t, plain, s)
			}
			require.Contains(t, all.Drawn(seed).Plan.Kinds(), run.KindPreempt)
		}
		for seed := range uint64(900) {
			if slices.Contains(store.Drawn(seed).Plan.Kinds(), run.KindPreempt) {
				some++
			}
		}
		require.InDelta(t, 300, some, 70, store.Name) // five standard deviations
		require.Equal(t, []string{"--registry", store.Name, "--preempt"}, all.Server(store.Has).Flags)
		require.Equal(t, []string{"--registry", store.Name, "--preempt=false"}, none.Server(store.Has).Flags)
	}
}

func TestARaceCanRunWithoutPreemption(t *testing.T) {
	race, err := findings.Find("raft#695")
	require.NoError(t, err)
	require.Contains(t, race.Drawn(1).Plan.Kinds(), run.KindPreempt)
	kinds := race.Preempting(scenarios.PreemptNone).Drawn(1).Plan.Kinds()
	require.ElementsMatch(t, []run.Kind{run.KindCloggedLink, run.KindHeal}, kinds)
}
