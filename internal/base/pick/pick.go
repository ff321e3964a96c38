// Package pick makes seeded choices.
package pick

import "math/rand/v2"

// One returns one of the choices, each with the same probability. It draws exactly one number.
func One[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }
