package knownfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
)

const valid = `- name: slow-rejoin
  reason: The read timeout has no effect.
  kind: late
  properties: [durable, as-written]
  after: [isolate, partition]
  at_most: 60s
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
		{"- name", "  name", "line 1, .*must be a list"},
	} {
		_, err := read(t, strings.Replace(valid, c.old, c.new, 1))
		assert.Regexp(t, "known.yaml: "+c.want, err, c.new)
	}
}

func TestAnOfferKeepsTheDelaysOfDifferentFaultsApart(t *testing.T) {
	late := func(property checker.Property, fault run.Kind, lasted time.Duration) checker.Verdict {
		return checker.Verdict{
			Property: property, Outcome: checker.Violated, Expected: checker.Holds, Incidents: []checker.Incident{
				{Kind: checker.Late, Duration: lasted, Before: checker.Before{Faults: []run.Kind{fault}}},
			},
		}
	}
	failures, err := read(t, Offer(run.Run{}, []checker.Verdict{
		late(checker.NoGhost, run.KindIsolate, 4*time.Second), late(checker.Durable, run.KindCrash, 200*time.Second),
	}))
	require.NoError(t, err)
	require.Len(t, failures, 2)
	assert.Equal(t, []run.Kind{run.KindIsolate}, failures[0].After)
	assert.Equal(t, 6*time.Second, failures[0].AtMost)
}

// Whatever a program has put into a subject, the offered entry is valid and has that subject.
func FuzzOffer(f *testing.F) {
	for _, subject := range []string{`Always "a: b"`, "x\n- name: y", "# 北 \x1b\u2028 \\"} {
		f.Add(subject)
	}
	f.Fuzz(func(t *testing.T, subject string) {
		subject = strings.ToValidUTF8(subject, "?") // as in verdicts.json
		v := checker.Verdict{Property: checker.Running, Outcome: checker.Violated, Expected: checker.Holds}
		v.Incidents = []checker.Incident{{Kind: checker.Wrong, Subject: subject}}
		failures, err := read(t, Offer(run.Run{Scenario: subject}, []checker.Verdict{v}))
		require.NoError(t, err)
		require.Len(t, failures, 1)
		require.Equal(t, subject, failures[0].Subject)
	})
}

func FuzzRead(f *testing.F) {
	f.Add(valid)
	f.Add("- null\n- 3")
	f.Fuzz(func(t *testing.T, text string) {
		failures, _ := read(t, text)
		for _, failure := range failures {
			require.NotEmpty(t, failure.Reason)
			require.NotEmpty(t, failure.Properties)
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
	}
}
