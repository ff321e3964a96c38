package salt

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSaltsGiveDisjointSeeds(t *testing.T) {
	t.Setenv(Variable, "")
	require.EqualValues(t, 7, Mix(7))
	seen := map[uint64]bool{}
	for _, salt := range []string{"", "1", "2", "3"} {
		t.Setenv(Variable, salt)
		for seed := range uint64(1000) {
			require.False(t, seen[Mix(seed)], "salt %q, seed %d", salt, seed)
			seen[Mix(seed)] = true
		}
	}
}
