package gotest

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/engine/chaos"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

var example = Case{
	Seed: 7,
	Phases: []Phase{{Lasts: time.Minute, Faults: []chaos.Fault{
		{At: time.Second, Until: 20 * time.Second, Fault: scenarios.ClockJump("n1", time.Hour)},
		{At: 30 * time.Second, Until: 40 * time.Second, Fault: scenarios.Crash("n1", "n2", "n3")},
		{At: 50 * time.Second, Until: time.Minute, Fault: scenarios.Pause("n1")},
	}}},
	Loads: []Load{{Calls: []Call{{"c1", 1, time.Second}, {"c2", 1, 5 * time.Second}, {"c1", 2, 45 * time.Second}}}},
}

func TestDecode(t *testing.T) {
	decoded, err := Decode(example.Encode(), 7)
	require.NoError(t, err)
	require.Equal(t, example, decoded)
	for text, want := range map[string]string{
		`{"format":2,"more":1}`:                   "unsupported format 2",
		`{}`:                                      "unsupported format 0",
		`{"format":1,"faults":[]}`:                "unknown field",
		`{"format":1} {}`:                         "text after",
		`{"format":1,"calls":[["c1 at 1s"]]}`:     "must have the form",
		`{"format":1,"phases":[{"lasts":"-1s"}]}`: "must be a duration",
		`{"format":1,"phases":[{"faults":[{"at":"2s","until":"1s"}]}]}`: "must end after it begins",
	} {
		_, err := Decode([]byte(text), 1)
		require.ErrorContains(t, err, want, text)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(example.Encode())
	f.Add([]byte(`{"format":1,"calls":[[],null],"phases":[{}]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if c, err := Decode(text, 1); err == nil {
			again, err := Decode(c.Encode(), 1)
			require.NoError(t, err)
			require.Equal(t, c.Encode(), again.Encode())
		}
	})
}

// failing returns a test that violates a property at its end, with the wording that judge returns unless that is "".
func failing(property checker.Property, judge func(Case) string) func(Case) Result {
	return func(c Case) Result {
		r := Result{Played: c.clone(), FixedCalls: true, Closed: true, Lasted: c.Phases[0].Lasts}
		if wording := judge(c); wording != "" {
			r.Verdicts = []checker.Verdict{
				{Property: property, Outcome: checker.Violated, Expected: checker.Holds, Wording: wording},
			}
		}
		return r
	}
}

func crashes(c Case, machine scenarios.Role) bool {
	return slices.ContainsFunc(c.Phases[0].Faults, func(f chaos.Fault) bool {
		return f.Kind == run.KindCrash && slices.Contains(f.On, machine)
	})
}

func never() bool { return false }

func TestShrinkKeepsTheFailure(t *testing.T) {
	execute := failing(checker.Durable, func(c Case) string {
		if crashes(c, "n2") && slices.ContainsFunc(c.Loads[0].Calls, func(call Call) bool { return call.Round == 2 }) {
			return "this"
		}
		return "another"
	})
	s := Shrink(execute(example), execute, never)
	require.Equal(t, Case{
		Seed: 7,
		Phases: []Phase{{Lasts: 4 * time.Second, Faults: []chaos.Fault{
			{At: time.Second, Until: 2 * time.Second, Fault: scenarios.Crash("n2")},
		}}},
		Loads: []Load{{Calls: []Call{{"c1", 2, 3 * time.Second}}}},
	}, s.Case())
	require.Contains(t, s.Summary(execute(example)), "from 3 faults and 3 client calls to 1 fault and 1 client call")

	left := 3
	s = Shrink(execute(example), execute, func() bool { left--; return left < 0 })
	require.Equal(t, 3, s.Runs)
	require.Contains(t, s.Summary(s.Result), "may make it smaller")
	require.True(t, Shrink(execute(example), func(Case) Result { return Result{} }, never).Flaky)
}

func TestShrinkDoesNotStarveATestsOwnCheck(t *testing.T) {
	execute := failing(Test, func(c Case) string {
		if crashes(c, "n1") || len(c.Loads[0].Calls) < 2 {
			return "too few orders"
		}
		return ""
	})
	faults, calls := Shrink(execute(example), execute, never).Played.size()
	require.Equal(t, []int{1, 2}, []int{faults, calls})
}

// The failure needs a crash within 5 ms of one line of a minute, which drawing alone would hardly ever hit.
func TestSearchAimsAtRareEvents(t *testing.T) {
	const at = 31_234_567 * time.Microsecond
	space := chaos.Space{
		Lasts: time.Minute, Groups: []chaos.Group{{Machines: []string{"n1", "n2", "n3"}, Most: 3}},
		Programs: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}, Kinds: chaos.Kinds(),
	}
	judge := failing(Test, func(c Case) string {
		for _, f := range c.Phases[0].Faults {
			if f.Kind == run.KindCrash && slices.Contains(f.On, "n2") && at < f.At && f.At < at+5*time.Millisecond {
				return "lost"
			}
		}
		return ""
	})
	var seed uint64
	s := Search{Workers: 2, Seeds: func() uint64 { seed++; return seed }, Execute: func(c Case) Result {
		if c.Phases == nil {
			c.Phases = []Phase{{Lasts: space.Lasts, Faults: space.Draw(rand.New(rand.NewPCG(c.Seed, 0)))}}
		}
		r := judge(c)
		r.Spaces, r.Lines = []chaos.Space{space}, []sim.Line{{At: at, Machine: "n2", Text: "renaming the snapshot"}}
		return r
	}}
	s.Stop = func() bool { return s.Runs >= 200 }
	failed, found := s.Run(t.Context(), func(Result) {})
	require.True(t, found)
	require.Less(t, failed.Played.Seed, seed, "it is a variation")
}

func TestDecodeSaysWhereACaseIsDamaged(t *testing.T) {
	for text, message := range map[string]string{
		"\n":                                "the file is empty",
		"[]":                                "line 1: a case cannot be a JSON array",
		"{\n\"format\": 1,\n<<<<<<< HEAD\n": "line 3: invalid character '<'",
		"{\n\"format\": \"1\n}":             "line 2: invalid character '\\n'",
		"{\"format\": 1,\n\"phases\": [{\"lasts\": 5\n}]}": "line 2: phases.lasts cannot be a JSON number",
	} {
		_, err := Decode([]byte(text), 1)
		require.ErrorContains(t, err, message)
	}
}
