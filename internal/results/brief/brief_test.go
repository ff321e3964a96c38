package brief

import (
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/base/verdict"
	"muster/model/run"
)

func late() checker.Verdict {
	return checker.Verdict{
		Property: checker.Durable, Outcome: checker.Violated, Expected: checker.Holds,
		Incidents: []checker.Incident{{
			Kind: checker.Late, Properties: []checker.Property{checker.Durable}, Viewers: []string{"n3"},
			What: "served old instances", Duration: 25 * time.Second, After: "the heal", To: time.Minute,
			Bound:    &checker.Bound{Name: "converge", Limit: 20 * time.Second, Origin: checker.OriginFile},
			Evidence: checker.Evidence{Text: "n3 lacks a"},
			Before: checker.Before{
				Events: []verdict.Event{{T: 2, Text: "n3 was cut off."}, {T: 1, Text: "n1 was killed."}},
			},
		}},
	}
}

func TestScreen(t *testing.T) {
	b := Of(run.Run{}, []checker.Verdict{
		late(), {Property: checker.Scoped, Outcome: checker.Holds},
		{Property: checker.Kept, Outcome: checker.Undecided, Expected: checker.Holds},
	})
	require.Equal(t, `cut seed 1: FAILED

  late  n3 served old instances until 25.0 s after the heal, and had recovered by 60.0 s. Example: n3 lacks a.
        The limit is 20 s: bounds.converge in the scenario file.
        Before: n1 was killed. n3 was cut off. Violates durable.

  1 other check holds.
  undecided: kept (the report says why)
  next    muster explain cut`, strings.Join(b.Screen("cut seed 1", Row{"next", "muster explain cut"}), "\n"))
}

func TestOneIncidentFitsAndKeepsTheCauseOfAnError(t *testing.T) {
	for _, filler := range []string{"a long error ", "unbroken", "\x1b[31m "} {
		v, long := late(), strings.Repeat(filler, 500)
		i := &v.Incidents[0]
		i.What, i.Evidence.Text = "", "opening "+long+": ENOSPC"
		i.Before.Events = slices.Repeat([]verdict.Event{{Text: long}}, 4)
		b := Of(run.Run{}, []checker.Verdict{v})
		b.Notes = slices.Repeat([]Note{{Label: "not judged", Text: "kept", Why: long}}, 6)
		lines := b.Screen("cut seed 1", Row{"report", "r"}, Row{"next", "n"})
		assert.LessOrEqual(t, len(lines), MaxLines, filler)
		assert.Regexp(t, "opening.*ENOSPC.*not judged: kept", strings.Join(lines, ""))
		for _, line := range lines {
			assert.LessOrEqual(t, utf8.RuneCountInString(line), 120, filler)
			assert.NotContains(t, line, "\x1b")
		}
	}
}

func TestAnEarlyEndKeepsItsCause(t *testing.T) {
	r := run.Run{Interrupted: "n1 panicked", End: run.End{Kind: run.Exited, Machine: "n1"}, Lasted: time.Minute}
	known := checker.Incident{Kind: checker.Wrong, Viewers: []string{"n2"}, Known: "tea"}
	for want, v := range map[string]checker.Verdict{
		"t: passed\n\n  The run ended early, as expected: n1 panicked.": {Expected: checker.Violated},
		"t: UNDECIDED\n\n  undecided  The run ended early: n1 panicked.\n": {
			Expected: checker.Holds, Known: true, Incidents: []checker.Incident{known}, // another exit is known
		},
	} {
		v.Property, v.Outcome = checker.Running, checker.Violated
		assert.Equal(t, want, strings.Join(Of(r, []checker.Verdict{v}).Screen("t"), "\n"))
	}
}

func TestNext(t *testing.T) {
	folder, failed := run.Folder(t.TempDir()), []checker.Verdict{late()}
	live := run.Run{Replay: "again"}
	simulated := run.Run{Replay: "again", TraceHash: "1"}
	require.Empty(t, Next(folder, simulated, []checker.Verdict{{Property: checker.Running, Outcome: checker.Holds}}))
	require.Equal(t, "again", Next(folder, live, failed))
	require.Equal(t, "muster explain "+string(folder), Next(folder, simulated, failed))
	require.NoError(t, RecordEdits(folder, Edits{Against: "HEAD"}))
	require.Equal(t, "muster explain "+string(folder)+" --against HEAD", Next(folder, simulated, failed))
}
