package brief

import (
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

func late() verdict.Verdict {
	return verdict.Verdict{
		Property: verdict.Durable, Outcome: verdict.Violated, Expected: verdict.Holds,
		Incidents: []verdict.Incident{{
			Kind: verdict.Late, Properties: []verdict.Property{verdict.Durable}, Viewers: []string{"n3"},
			What: "served old instances", Duration: 25 * time.Second, After: "the heal", To: time.Minute,
			Bound:    &verdict.Bound{Name: "converge", Limit: 20 * time.Second, Origin: verdict.OriginFile},
			Evidence: verdict.Evidence{Text: "n3 lacks a"},
			Before: verdict.Before{
				Events: []verdict.Event{{T: 2, Text: "n3 was cut off."}, {T: 1, Text: "n1 was killed."}},
			},
		}},
	}
}

func TestScreen(t *testing.T) {
	b := Of(run.Run{}, []verdict.Verdict{
		late(), {Property: verdict.Scoped, Outcome: verdict.Holds},
		{Property: verdict.Kept, Outcome: verdict.Undecided, Expected: verdict.Holds},
	})
	require.Equal(t, `cut seed 1: FAILED

  late  n3 served old instances until 25.0 s after the heal, and had recovered by 60.0 s. Example: n3 lacks a.
        The limit is 20 s: bounds.converge in the scenario file.
        Before: n1 was killed. n3 was cut off. Violates durable “persistent writes are listed in time and never lost”.

  1 other check holds.
  undecided: kept “a node lists the clients whose heartbeats it accepts” (the report says why)
  next    muster explain cut`, strings.Join(b.Screen("cut seed 1", Row{"next", "muster explain cut"}), "\n"))
}

func TestALongErrorIsWrappedAndEscaped(t *testing.T) {
	for _, filler := range []string{"a long error ", "unbroken", "\x1b[31m "} {
		v, long := late(), strings.Repeat(filler, 500)
		i := &v.Incidents[0]
		i.What, i.Evidence.Text = "", "opening "+long+": ENOSPC"
		i.Before.Events = slices.Repeat([]verdict.Event{{Text: long}}, 4)
		b := Of(run.Run{}, []verdict.Verdict{v})
		b.Notes = slices.Repeat([]Note{{Label: "not checked", Text: "kept", Why: long}}, 6)
		lines := b.Screen("cut seed 1", Row{"report", "r"}, Row{"next", "n"})
		assert.Regexp(t, "opening.*ENOSPC.*not checked: kept", strings.Join(lines, ""))
		for _, line := range lines {
			assert.LessOrEqual(t, utf8.RuneCountInString(line), 120, filler)
			assert.NotContains(t, line, "\x1b")
		}
	}
}

func TestAnEarlyEndKeepsItsCause(t *testing.T) {
	r := run.Run{Interrupted: "n1 panicked", End: run.End{Kind: run.Exited, Machine: "n1"}, Lasted: time.Minute}
	known := verdict.Incident{Kind: verdict.Wrong, Viewers: []string{"n2"}, Known: "tea"}
	for want, v := range map[string]verdict.Verdict{
		"t: passed\n\n  The run ended early, as expected: n1 panicked.": {Expected: verdict.Violated},
		"t: UNDECIDED\n\n  undecided  The run ended early: n1 panicked.": {
			Expected: verdict.Holds, Known: true, Incidents: []verdict.Incident{known}, // another exit is known
		},
	} {
		v.Property, v.Outcome = verdict.Running, verdict.Violated
		assert.Equal(t, want, strings.Join(Of(r, []verdict.Verdict{v}).Screen("t"), "\n"))
	}
}

func TestNext(t *testing.T) {
	folder, failed := run.Folder(t.TempDir()), []verdict.Verdict{late()}
	live := run.Run{Replay: "again"}
	simulated := run.Run{Replay: "again", TraceHash: "1"}
	require.Empty(t, Next(folder, simulated, []verdict.Verdict{{Property: verdict.Running, Outcome: verdict.Holds}}))
	require.Equal(t, "again", Next(folder, live, failed))
	require.Equal(t, "muster explain "+string(folder), Next(folder, simulated, failed))
	require.NoError(t, RecordEdits(folder, Edits{Against: "HEAD"}))
	require.Equal(t, "muster explain "+string(folder)+" --against HEAD", Next(folder, simulated, failed))
}

func TestAFailureOfAnInstanceNamesItsTroublesAndItsTrace(t *testing.T) {
	v := late()
	require.Zero(t, Of(run.Run{}, []verdict.Verdict{v}).TraceRow("cut"))

	before := &v.Incidents[0].Before
	before.Instance = "10.1.0.3:8080"
	before.Troubles = []verdict.Event{{Text: "e3 fell silent."}, {Text: "Its heartbeat failed."}}
	b := Of(run.Run{}, []verdict.Verdict{v})
	require.Contains(t, b.String(), "n3 was cut off. About 10.1.0.3:8080: e3 fell silent. Its heartbeat failed.")
	require.Equal(t, Row{"trace", "muster trace 'my run' --instance 10.1.0.3:8080"}, b.TraceRow("my run"))
	require.Zero(t, b.TraceRow(""))
}
