package stats

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMedians(t *testing.T) {
	all := func(values ...float64) []float64 {
		return []float64{LowerMedian(values), Median(values), UpperMedian(values)}
	}
	assert.Equal(t, []float64{2, 2, 2}, all(3, 1, 2))
	assert.Equal(t, []float64{2, 2.5, 3}, all(4, 3, 1, 2))
	assert.True(t, math.IsNaN(Median(nil)))
}
