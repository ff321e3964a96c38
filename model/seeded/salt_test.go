package seeded

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSaltsGiveDisjointSeeds(t *testing.T) {
	t.Setenv(SaltVariable, "")
	require.EqualValues(t, 7, Salted(7))
	seen := map[uint64]bool{}
	for _, salt := range []string{"", "1", "2", "3"} {
		t.Setenv(SaltVariable, salt)
		for seed := range uint64(1000) {
			require.False(t, seen[Salted(seed)], "salt %q, seed %d", salt, seed)
			seen[Salted(seed)] = true
		}
	}
}
