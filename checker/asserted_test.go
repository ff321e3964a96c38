package checker

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model/run"
)

const (
	writeError = "Filestore encountered write error"
	truncated  = "WAL truncate lost commits"
)

// natsAssertions holds the files and details of some assertions of nats-server v2.15.2.
var natsAssertions = map[string][2]string{
	writeError: {"filestore.go", `{"name":"s","err":"input/output error","stack":""}`},
	truncated:  {"raft.go", `{"n.group":"g","term":0,"index":0,"commit":9,"applied":9}`},

	"Filestore encountered read error": {"filestore.go", `{"name":"s","err":{},"stack":""}`},
	"Stream encountered write error":   {"stream.go", `{"account":"a","stream":"s","err":"e"}`},
	"Stream snapshot flush failed":     {"jetstream_cluster.go", `{"account":"a","stream":"s","group":"g","err":"e"}`},
	"Reset clustered state":            {"jetstream_cluster.go", `{"account":"a","stream":"s","err":"e"}`},

	"Truncate to earlier entry would lose commits": {"raft.go", `{"n.commit":9,"ae.pindex":3,"ae.commit":9}`},
}

// asserting returns a sketch whose server has its assertions switched on.
func asserting() *sketch {
	s := persistentSketch()
	s.in.Run.Guests = []run.Guest{{Name: "server", Asserts: true}}
	return s
}

// fails adds a failed assertion on n1.
func (s *sketch) fails(t float64, message string) *sketch {
	known := cmp.Or(natsAssertions[message], [2]string{"raft.go", `{"index":7}`})
	s.in.Assertions = append(s.in.Assertions, run.Assertion{
		T: at(t), Machine: "n1", Kind: "Unreachable", Message: message, Failed: true, File: "server/" + known[0],
		Line: int(t), Details: known[1],
	})
	return s
}

func TestAsserted(t *testing.T) {
	unmet := asserting()
	unmet.in.Assertions = []run.Assertion{{Kind: "Sometimes", Message: "a log is truncated"}}
	faulty := func(kind run.Kind, until float64) *sketch {
		return asserting().tolerating(FailedDiskCall).fault(kind, 10, until)
	}
	rotten := func(message string) *sketch { return faulty(run.KindBitRot, 10).fails(30, message) }
	detailed := func(details string) *sketch {
		s := asserting().fails(5, "lost commits")
		s.in.Assertions[0].Details = details
		return s
	}
	const excused = "1 failed assertion allowed: failed-disk-call"
	checkExamples(t, Asserted, []example{
		{"no SDK", persistentSketch(), Undecided, "Antithesis SDK"},
		{"nothing is reached", asserting(), Holds, "0 assertions reached"},
		{"a Sometimes is false", unmet, Holds, "1 assertion reached"},
		{"one fails", asserting().fails(5, "lost commits"), Violated,
			`an assertion failed on n1: it found that "lost commits", at server/raft.go:5 with {"index":7}`},
		{"it names its harm", detailed(`{"harm":"a write is lost","index":7}`), Violated,
			`raft.go:5 with {"index":7}. The risk to clients: a write is lost`},
		{"only its harm", detailed(`{"harm":"a write is lost"}`), Violated, "raft.go:5. The risk to clients: a write"},
		{"a harm that is no text", detailed(`{"harm":3}`), Violated, `raft.go:5 with {"harm":3}`},

		{"the disk is full", faulty(run.KindFullDisk, 20).fails(20, writeError), Holds, excused},
		{"the disk fails to the end", faulty(run.KindDiskErrors, 0).fails(30, writeError), Holds, excused},
		{"bits have flipped", faulty(run.KindBitRot, 10).fault(run.KindDiskRepair, 20, 0).
			fails(30, "Filestore encountered read error"), Holds, excused},
		{"a damaged log is discarded", faulty(run.KindBitRot, 10).fails(30, truncated), Holds, excused},
		{"an intact one is", faulty(run.KindBitRot, 10).on("n2").fails(30, truncated), Violated, truncated},
		{"a leader asks for it", rotten("Truncate to earlier entry would lose commits"), Violated, "Truncate"},
		{"a stream cannot write", rotten("Stream encountered write error"), Holds, excused},
		{"a snapshot fails", rotten("Stream snapshot flush failed"), Holds, excused},
		{"a stream is reset", rotten("Reset clustered state"), Violated, "Reset"},
		{"only the message has an error", rotten("Cache encountered write error"), Violated, "Cache"},
		{"a wiped disk works", faulty(run.KindWipeDisk, 20).fails(30, writeError), Violated, writeError},
		{"before the fault", faulty(run.KindDiskErrors, 20).fails(9, writeError), Violated, writeError},
		{"after the fault", faulty(run.KindDiskErrors, 20).fails(21, writeError), Violated, writeError},
		{"only this disk is repaired", faulty(run.KindDiskErrors, 0).on("n1", "n2").
			fault(run.KindDiskRepair, 20, 0).fails(21, writeError), Violated, writeError},
		{"another disk fails", faulty(run.KindDiskErrors, 20).on("n2").fails(15, writeError), Violated, writeError},
		{"the disk is only slow", faulty(run.KindSlowDisk, 20).fails(15, writeError), Violated, writeError},
		{"it is not about the disk", faulty(run.KindDiskErrors, 20).fails(15, "lost commits"), Violated, "lost"},
	})
}

func TestAssertedIsJudgedWithoutBeingAsked(t *testing.T) {
	judge := func(s *sketch, stored Outcome) []Verdict {
		return Judge(t.Context(), s.input(), map[Property]Outcome{Stored: stored})[1:]
	}
	require.Empty(t, judge(persistentSketch(), Holds))
	require.Equal(t, Holds, judge(asserting(), Holds)[0].Outcome)
	s := asserting().fails(5, "lost commits")
	require.False(t, judge(s, Holds)[0].AsExpected())
	require.True(t, judge(s, Violated)[0].AsExpected(), "muster's node is meant to show a defect")
	s.in.Run.Options = map[string]string{run.OptionNode: "./mine"}
	require.False(t, judge(s, Violated)[0].AsExpected())

	s.in.Run.Options = map[string]string{"server": "nats-server v2.12.3"}
	require.False(t, judge(s, Holds)[0].AsExpected())
	known := judge(s, Violated)[0]
	require.Equal(t, Violated, known.Outcome)
	require.True(t, known.AsExpected(), "the run is meant to show a bug")
}

func TestAssertedIsIdentifiedByItsFirstMessage(t *testing.T) {
	wording := func(s *sketch) string { return s.judged(t, Asserted).Wording }
	require.Equal(t, wording(asserting().fails(5, "step 1")), wording(asserting().fails(8, "step 1").fails(9, "more")))
	require.NotEqual(t, wording(asserting().fails(5, "step 1")), wording(asserting().fails(5, "step 2")))
}
