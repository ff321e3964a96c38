package stats

import "testing"

func TestMaxByChance(t *testing.T) {
	for _, c := range []struct {
		trials     int
		rate, risk float64
		want       int
	}{
		{0, 0.5, 0.01, 0}, {1, 0.01, 0.01, 0}, {3, 0.5, 0.1, 3}, {3, 0.5, 0.125, 2}, {10, 0.01, 0.01, 1},
		{200, 0.01, 0.01, 6}, {100_000, 0.5, 0.5, 50_000},
	} {
		if got := MaxByChance(c.trials, c.rate, c.risk); got != c.want {
			t.Errorf("MaxByChance(%d, %v, %v) = %d, want %d", c.trials, c.rate, c.risk, got, c.want)
		}
	}
}
