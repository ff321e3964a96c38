// Package draw makes the workload's random choices, all of which come from the seed.
package draw

import (
	"hash/fnv"
	"io"
	"math/rand/v2"
)

// Stream returns the random stream with a name. It is the same in every process of a run.
func Stream(seed uint64, name string) *rand.Rand {
	hash := fnv.New64a()
	io.WriteString(hash, name)
	return rand.New(rand.NewPCG(seed, hash.Sum64()))
}

// OneOf returns one of the choices. There must be one.
func OneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// Weight returns a weight from 0.25 to 10, in quarters.
func Weight(random *rand.Rand) float64 { return float64(1+random.IntN(40)) / 4 }
