package simtestcore

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/search/cases"
	"muster/model/run"
	"muster/scenarios"
)

var example = Case{
	Seed: 7,
	Phases: []cases.Phase{{Lasts: time.Minute, Faults: []cases.Fault{
		{At: time.Second, Until: 20 * time.Second, Fault: scenarios.ClockJump("n1", time.Hour)},
		{At: 30 * time.Second, Until: 40 * time.Second, Fault: scenarios.Crash("n1", "n2", "n3")},
		{At: 50 * time.Second, Until: time.Minute, Fault: scenarios.Pause("n1")},
	}}},
	Load: []Load{{Calls: []Call{{"c1", 1, time.Second}, {"c2", 1, 5 * time.Second}, {"c1", 2, 45 * time.Second}}}},
}

func TestDecode(t *testing.T) {
	decoded, err := Decode(Encode(example), 7)
	require.NoError(t, err)
	require.Equal(t, example, decoded)
	for text, want := range map[string]string{
		`{"format":3,"more":1}`:                   "unsupported format 3",
		`{"format":2,"packed":"AAAA"}`:            "the compressed data is damaged",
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
	f.Add(Encode(example))
	f.Add([]byte(`{"format":1,"calls":[[],null],"phases":[{}]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if c, err := Decode(text, 1); err == nil {
			again, err := Decode(Encode(c), 1)
			require.NoError(t, err)
			require.Equal(t, Encode(c), Encode(again))
		}
	})
}

// failing returns a test that violates a property at its end, with the wording that judge returns unless that is "".
func failing(property verdict.Property, judge func(Case) string) func(Case) Result {
	return func(c Case) Result {
		r := Result{Actual: c, FixedCalls: true, Closed: true, Lasted: c.Phases[0].Lasts}
		if wording := judge(c); wording != "" {
			r.Verdicts = []verdict.Verdict{
				{Property: property, Outcome: verdict.Violated, Expected: verdict.Holds, Wording: wording},
			}
		}
		return r
	}
}

func crashes(c Case, machine scenarios.Role) bool {
	return slices.ContainsFunc(c.Phases[0].Faults, func(f cases.Fault) bool {
		return f.Kind == run.KindCrash && slices.Contains(f.On, machine)
	})
}

func TestShrinkKeepsTheFailure(t *testing.T) {
	execute := failing(verdict.Durable, func(c Case) string {
		if crashes(c, "n2") && slices.ContainsFunc(c.Load[0].Calls, func(call Call) bool { return call.Round == 2 }) {
			return "this"
		}
		return "another"
	})
	s := Shrink(t.Context(), execute(example), execute)
	require.Equal(t, Case{
		Seed: 7,
		Phases: []cases.Phase{{Lasts: 4 * time.Second, Faults: []cases.Fault{
			{At: time.Second, Until: 2 * time.Second, Fault: scenarios.Crash("n2")},
		}}},
		Load: []Load{{Calls: []Call{{"c1", 2, 3 * time.Second}}}},
	}, s.Case())
	require.Contains(t, s.Summary(execute(example)), "from 3 faults and 3 client calls to 1 fault and 1 client call")

	left := 3
	ctx, cancel := context.WithCancel(t.Context())
	s = Shrink(ctx, execute(example), func(c Case) Result {
		if left--; left == 0 {
			cancel()
		}
		return execute(c)
	})
	require.Equal(t, 3, s.Runs)
	require.Contains(t, s.Summary(s.Result), "may make it smaller")
	require.True(t, Shrink(t.Context(), execute(example), func(Case) Result { return Result{} }).Flaky)
}

func TestShrinkDoesNotStarveATestsOwnCheck(t *testing.T) {
	execute := failing(Test, func(c Case) string {
		if crashes(c, "n1") || len(c.Load[0].Calls) < 2 {
			return "too few orders"
		}
		return ""
	})
	require.Equal(t, "1 fault and 2 client calls", Shrink(t.Context(), execute(example), execute).size())
}

func TestDecodeSaysWhereACaseIsDamaged(t *testing.T) {
	for text, message := range map[string]string{
		"\n":                                "the file is empty",
		"[]":                                "line 1: a case cannot be a JSON array",
		"{\n\"format\": 1,\n<<<<<<< HEAD\n": "line 3: invalid character '<'",
		"{\n\"format\": \"1\n}":             "line 2: invalid character '\\n'",
		"{\"format\": 1,\n\"phases\": [{\"lasts\": 5\n}]}": "line 2: phases.0.lasts cannot be a JSON number",
	} {
		_, err := Decode([]byte(text), 1)
		require.ErrorContains(t, err, message)
	}
}
