package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
)

func TestAFileNamesTolerances(t *testing.T) {
	file := func(member string) []byte {
		calm, err := Find("calm")
		require.NoError(t, err)
		calm.Name = "mine"
		return []byte("{" + member + calm.Text()[1:])
	}
	for member, want := range map[string][]verdict.Tolerance{
		``:                              nil,
		`"tolerances": [],`:             {},
		`"tolerances": ["wall-clock"],`: {verdict.WallClock},
	} {
		found, err := decodeFile("own.json", file(member))
		require.NoError(t, err)
		require.Equal(t, want, found[0].Tolerances)

		again, err := decodeFile("own.json", []byte(found[0].Text()))
		require.NoError(t, err)
		require.Equal(t, want, again[0].Tolerances, "written as text")

		details, err := found[0].JSON()
		require.NoError(t, err)
		parsed, err := Parse(details)
		require.NoError(t, err)
		require.Equal(t, want, parsed.Tolerances, "stored with a run")
	}
	_, err := decodeFile("own.json", file(`"tolerances": ["wall-clok"],`))
	require.ErrorContains(t, err,
		`line 1, column 17: tolerances[0]: unknown tolerance "wall-clok": did you mean wall-clock?`)
}
