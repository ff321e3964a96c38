package run

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWhatLastsIsUndoneByItsOwnFamily(t *testing.T) {
	for _, kind := range Kinds() {
		require.True(t, kind.Known())
		require.NotEmpty(t, kind.Family())
		require.False(t, kind.Ends() && kind.Lasts(), "%s: what undoes others is over once it is done", kind)
		require.Equal(t, kind.Ends(), len(kind.Undoes()) > 0, "%s", kind)
		for _, undoing := range kind.UndoneBy() {
			require.True(t, undoing.Ends(), "%s is undone by %s", kind, undoing)
			require.Equal(t, kind.Family(), undoing.Family(), "%s is undone by %s", kind, undoing)
			require.Contains(t, undoing.Undoes(), kind)
		}
	}
	require.False(t, Kind("flood").Known())
	require.Empty(t, Kind("flood").Family())
}

// Stages and checkers tell kinds apart only by their effects, so they need the rest of such declarations to agree.
func TestKindsWithTheSameEffectsAgree(t *testing.T) {
	first := map[Effects]Fault{}
	for _, f := range Faults() {
		require.NotZero(t, f.Effects, "set Effects in the row of %s", f.Kind)
		other, found := first[f.Effects]
		if !found || f.IsOperation() {
			first[f.Effects] = f
			continue
		}
		require.Equal(t, other.Family, f.Family, f.Kind)
		require.Equal(t, other.Required, f.Required, f.Kind)
		require.Equal(t, other.UndoneBy, f.UndoneBy, f.Kind)
	}
}

func TestEveryKindHasItsPhrases(t *testing.T) {
	for _, f := range Faults() {
		const place = "set %s in the row of %s in model/run/faults.go"
		require.NotEmptyf(t, f.Does, place, "Does", f.Kind)
		require.NotEmptyf(t, f.Words, place, "Words", f.Kind)
		require.Regexpf(t, `^`+f.Words[:1]+`[a-z]+$`, f.Past, place, "Past, the past tense of the verb of Words,",
			f.Kind)
		require.NotRegexpf(t, `(oped|oged|eted)$`, f.Past, place, "Past with a doubled consonant", f.Kind)
	}
	for _, f := range outages {
		require.NotEmptyf(t, f.Passive, "set Passive in the row of %s in model/run/outage.go", f.Kind)
	}
}
