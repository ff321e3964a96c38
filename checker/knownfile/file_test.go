package knownfile

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

const valid = `- name: slow-rejoin
  reason: The read timeout has no effect.
  kind: late
  properties: [durable, as-written]
  after: [isolate, partition]
  at_most: 60s
`

// narrow has the keys that valid lacks.
const narrow = `- name: stale-leader
  reason: The lease outlasts the election.
  kind: wrong
  properties: [linearizable]
  symptoms: [stale-read]
  since: {faults: [isolate], on: leader, within: 0s, shown_by: targets, logged: lease, lost: vanished}
`

func read(t testing.TB, text string) ([]run.KnownFailure, error) {
	path := filepath.Join(t.TempDir(), "known.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	return Read(path)
}

func TestRead(t *testing.T) {
	for _, text := range []string{valid, "\ufeff" + strings.ReplaceAll(valid, "\n", "\r\n")} {
		failures, err := read(t, text)
		require.NoError(t, err)
		require.Equal(t, []run.KnownFailure{{
			Name: "slow-rejoin", Reason: "The read timeout has no effect.", Kind: "late", AtMost: time.Minute,
			Properties: []string{"durable", "as-written"}, After: []run.Kind{run.KindIsolate, run.KindPartition},
		}}, failures)
	}
	failures, err := read(t, narrow)
	require.NoError(t, err)
	assert.Equal(t, []string{"stale-read"}, failures[0].Symptoms)
	assert.Equal(t, run.EarlierFault{
		Faults: []run.Kind{run.KindIsolate}, On: "leader", Within: new(time.Duration(0)), ShownBy: "targets",
		Logged: "lease", Lost: "vanished",
	}, failures[0].Since)
	for _, empty := range []string{"", "# all fixed\n", "[]"} {
		failures, err := read(t, empty)
		require.NoError(t, err)
		require.Empty(t, failures)
	}
}

func TestAMistakeNamesItsLine(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"slow-rejoin", `""`, "line 1, .*name: is required"},
		{"  reason: The read timeout has no effect.\n", "", "line 1, .*reason: is required"},
		{"late", "slow", "line 3, .*must be wrong, stuck or late"},
		{"[durable, as-written]", "[]", "line 4, .*is required"},
		{"durable", "durabel", `line 4, .*"durabel".*durable`},
		{"durable", "dead_listed", "line 4, .*raise its limit"},
		{"durable", "asserted", "line 4, .*needs a subject"},
		{"isolate", "isolated", `line 5, .*"isolated".*isolate`},
		{"isolate", "heal", "line 5, .*name the fault itself"},
		{"60s", "0s", "line 6, .*must be positive"},
		{"60s", "60", "line 6, "},
		{"at_most: 60s", `logged: "two\nlines"`, "line 6, .*one line"},
		{"at_most", "atmost", "line 6, .*at_most"},
		{valid, valid + valid, "line 7, .*again"},
		{valid + narrow, "name: a", "line 1, .*must be a list"},
		{"stale-read", "stale_reads", `line 11, .*"stale_reads".*stale-read`},
		{"[stale-read]", "[]", "line 11, .*must list what"},
		{"faults: [isolate], ", "", "line 12, .*needs faults"},
		{"on: leader", "on: n1", `line 12, .*on: must be leader or follower, got "n1"`},
		{"within: 0s", "within: -1s", "line 12, .*within: must be 0s or more"},
		{"within: 0s", "within: 5", "line 12, .*within: "},
		{"targets", "target", "line 12, .*shown_by: must be targets, others or dependents"},
		{"targets", `""`, "line 12, .*shown_by: must be targets"},
		{"logged: lease", `logged: " "`, "line 12, .*logged: .*one line"},
		{"lost: vanished", `lost: ""`, "line 12, .*lost: .*one line"},
	} {
		_, err := read(t, strings.Replace(valid+narrow, c.old, c.new, 1))
		assert.Regexp(t, "known.yaml: "+c.want, err, c.new)
	}
}

func TestAnOfferKeepsTheDelaysOfDifferentFaultsApart(t *testing.T) {
	late := func(property verdict.Property, fault run.Kind, lasted time.Duration) verdict.Verdict {
		return verdict.Verdict{
			Property: property, Outcome: verdict.Violated, Expected: verdict.Holds, Incidents: []verdict.Incident{
				{Kind: verdict.Late, Duration: lasted, Before: verdict.Before{Faults: []run.Kind{fault}}},
			},
		}
	}
	failures, err := read(t, Offer(run.Run{}, []verdict.Verdict{
		late(verdict.NoGhost, run.KindIsolate, 4*time.Second), late(verdict.Durable, run.KindCrash, 200*time.Second),
	}))
	require.NoError(t, err)
	require.Len(t, failures, 2)
	assert.Equal(t, []run.Kind{run.KindIsolate}, failures[0].After)
	assert.Equal(t, 6*time.Second, failures[0].AtMost)
}

func TestAnOfferNamesTheSymptomAndTheFault(t *testing.T) {
	r := run.Run{Scenario: "cut", Seed: 1}
	for _, name := range []string{"n1", "n2", "n3"} {
		r.Machines = append(r.Machines, run.Machine{Name: name, Role: "node"})
	}
	stale := func(viewer, shownBy string, gap time.Duration) verdict.Incident {
		return verdict.Incident{
			Kind: verdict.Wrong, Viewers: []string{viewer}, Symptoms: []verdict.Symptom{verdict.StaleRead},
			Since: run.EarlierFault{Faults: []run.Kind{run.KindIsolate}, On: "leader", Within: &gap, ShownBy: shownBy},
		}
	}
	offer := func(incidents ...verdict.Incident) string {
		return Offer(r, []verdict.Verdict{
			{Property: verdict.Durable, Outcome: verdict.Violated, Expected: verdict.Holds, Incidents: incidents},
		})
	}
	assert.Equal(t, `- name: wrong-durable
  reason: "Not fixed yet. Seen in cut with seed 1."
  kind: wrong
  properties: [durable]
  symptoms: [stale-read]
  since: {faults: [isolate], on: leader, within: 1s, shown_by: targets}
  max_nodes: 1
`, offer(stale("n3", "targets", 0), stale("watcher-1", "targets", 0)))
	assert.NotContains(t, offer(stale("n3", "targets", 0), stale("watcher-1", "", 0)), "shown_by")
	assert.Contains(t, offer(stale("n3", "targets", 0), stale("n1", "others", 8*time.Second)),
		"on: leader, within: 11s}\n  max_nodes: 2\n")

	lost := stale("n1", "others", 0)
	lost.Symptoms = []verdict.Symptom{verdict.LostWrite}
	assert.Contains(t, offer(stale("n3", "targets", time.Minute), lost),
		"[lost-write]\n  since: {faults: [isolate], on: leader, within: 1s, shown_by: others}")
}

// Whatever a program has put into a subject, the offered entry is valid and has that subject.
func FuzzOffer(f *testing.F) {
	for _, subject := range []string{`Always "a: b"`, "x\n- name: y", "# 北 \x1b\u2028 \\"} {
		f.Add(subject)
	}
	f.Fuzz(func(t *testing.T, subject string) {
		subject = strings.ToValidUTF8(subject, "?") // as in verdicts.json
		v := verdict.Verdict{Property: verdict.Running, Outcome: verdict.Violated, Expected: verdict.Holds}
		v.Incidents = []verdict.Incident{{Kind: verdict.Wrong, Subject: subject}}
		failures, err := read(t, Offer(run.Run{Scenario: subject}, []verdict.Verdict{v}))
		require.NoError(t, err)
		require.Len(t, failures, 1)
		require.Equal(t, subject, failures[0].Subject)
	})
}

func FuzzRead(f *testing.F) {
	f.Add(valid)
	f.Add(narrow)
	f.Add("- null\n- 3")
	f.Fuzz(func(t *testing.T, text string) {
		failures, err := read(t, text)
		if err != nil {
			return
		}
		for _, failure := range failures {
			require.NotEmpty(t, failure.Reason)
			require.NotEmpty(t, failure.Properties)
			for _, symptom := range failure.Symptoms {
				require.Contains(t, verdict.Symptoms, verdict.Symptom(symptom))
			}
			since := failure.Since
			require.True(t, len(since.Faults) > 0 || reflect.ValueOf(since).IsZero(), "no key of since is ignored")
			require.True(t, since.Within == nil || *since.Within >= 0)
			require.Contains(t, []string{"", run.OnLeader, run.OnFollower}, since.On)
			require.Contains(t, []string{"", run.ShownByTargets, run.ShownByOthers}, since.ShownBy)
		}
	})
}

func TestTheFailuresOfReleasesAreValid(t *testing.T) {
	files, err := os.ReadDir("released")
	require.NoError(t, err)
	for _, file := range files {
		failures, err := OfRelease(strings.TrimSuffix(file.Name(), ".yaml"))
		require.NoError(t, err)
		require.NotEmpty(t, failures, file.Name())
		for _, f := range failures {
			if f.Subject == "" {
				assert.NotEmpty(t, f.Symptoms, f.Name)
				assert.NotNil(t, f.Since.Within, f.Name)
			}
			sign := f.Subject + f.Logged + f.Since.Logged + f.Since.Lost
			assert.NotEmpty(t, sign, "%s needs no sign of its bug; avoid its trigger instead", f.Name)
		}
	}
}

func TestAReleaseInPlaceOfAFile(t *testing.T) {
	for _, release := range []string{"etcd@3.6.18", "etcd@v3.5.9", "nats@2.15.2"} {
		failures, err := Read(release)
		require.NoError(t, err)
		assert.NotEmpty(t, failures, release)
	}
	for text, want := range map[string]string{
		"etcd@anything": "neither a file nor a release; write etcd@X.Y.Z",
		"etcd@":         "neither a file nor a release",
		"etcd@3":        "neither a file nor a release",
		"ours@2.yaml":   "no such file",
	} {
		_, err := Read(text)
		assert.ErrorContains(t, err, want, text)
	}
}
