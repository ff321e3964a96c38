package golden

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMatrix(t *testing.T) {
	results := []Result{
		{File: "f", Case: "a", Topic: "udp", Outcome: Strict},
		{File: "f", Case: "b", Topic: "beat", Outcome: Compatible,
			Differences: []Difference{{Text: "the text | differs", Minor: true}}},
		{File: "f", Case: "c", Topic: "beat", Outcome: Different,
			Differences: []Difference{{Text: "small", Minor: true}, {Text: "large"}}},
		{File: "f", Case: "d", Topic: "beat", Outcome: Skipped},
		{File: "f", Case: "e", Topic: "beat", Outcome: Strict},
	}
	m := MatrixOf(results)
	require.Equal(t, Count{Strict: 2, Compatible: 1, Different: 1, Skipped: 1}, m.All)
	require.Equal(t, []Row{{"beat", Count{1, 1, 1, 1}}, {"udp", Count{Strict: 1}}}, m.Rows)
	require.Equal(t, `topic  cases    identical   compatible  different  skipped
----------------------------------------------------------
beat       3   1 (33.3 %)   2 (66.7 %)          1        1
udp        1  1 (100.0 %)  1 (100.0 %)          0        0
----------------------------------------------------------
all        4   2 (50.0 %)   3 (75.0 %)          1        1
`, m.String())
	text := Markdown(results, map[string]string{"f/c": "on purpose"})
	require.Contains(t, text, "| `f/b` | compatible | the text \\| differs |  |")
	require.Contains(t, text, "| `f/c` | different | large | on purpose |")
	require.NotContains(t, text, "f/a")
}

// Every case has a known topic, and every deliberate difference names an existing case.
func TestRecordings(t *testing.T) {
	known := map[string]bool{}
	count := map[string]int{}
	for _, profile := range []string{"nacos2", nacos1, withAccounts} {
		for _, file := range Files(profile) {
			cases, err := Read(file)
			require.NoError(t, err)
			count[profile] += len(cases)
			for _, c := range cases {
				require.Contains(t, Topics, Topic(file, c))
				require.False(t, known[file+"/"+c.ID], "%s/%s twice", file, c.ID)
				known[file+"/"+c.ID] = true
			}
		}
	}
	require.Equal(t, map[string]int{"nacos2": 983, nacos1: 148, withAccounts: 12 + 150},
		count)
	for name, reason := range Intended() {
		require.True(t, known[name], "%s is not a recorded case", name)
		require.NotEmpty(t, reason, name)
	}
	_, err := Read("v9")
	require.ErrorContains(t, err, "v1-instance")
}
