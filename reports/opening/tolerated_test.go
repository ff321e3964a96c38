package opening

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/checker/verdict"
)

func TestEveryToleranceHasPlainWords(t *testing.T) {
	assert.ElementsMatch(t, verdict.Tolerances(), slices.Collect(maps.Keys(tolerated)))
}
