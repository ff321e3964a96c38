// Package seeded makes choices that follow from a seed.
package seeded

import "math/rand/v2"

// Pick returns one of the choices, each with the same probability. It draws exactly one number.
func Pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }
