package stats

import "math"

// MaxByChance returns the smallest count that independent events exceed with a probability of at most risk, if each of
// trials trials has one with the probability rate. Both probabilities must lie strictly between 0 and 1.
func MaxByChance(trials int, rate, risk float64) int {
	// The binomial probabilities are kept as logarithms, because the first ones underflow if there are many trials.
	logExactly, atMost := float64(trials)*math.Log1p(-rate), 0.0
	for count := range trials {
		if atMost += math.Exp(logExactly); atMost >= 1-risk-1e-12 {
			return count
		}
		logExactly += math.Log(float64(trials-count) / float64(count+1) * rate / (1 - rate))
	}
	return trials
}
