package seeded

import (
	"fmt"
	"hash/fnv"
	"os"
	"sync"
)

// This file changes the meaning of every seed if the environment variable MUSTER_SALT is set. A test suite that
// passes with several salts does not depend on lucky seeds:
//
//	MUSTER_SALT=1 make test-slow PACKAGES='-count=1 ./...'
//
// The salt is mixed in where a seed becomes random numbers. Seeds in command lines, folder names and reports stay the
// same, and the programs that a test starts inherit the salt.

// SaltVariable is the name of the environment variable. A test of a stored run or a pinned value sets it to "".
const SaltVariable = "MUSTER_SALT"

var warning sync.Once

// Salted returns the seed to draw random numbers from, which is seed itself if no salt is set. The first call with a
// salt prints a warning, because a salted run can be repeated only with the same salt.
func Salted(seed uint64) uint64 {
	salt := os.Getenv(SaltVariable)
	if salt == "" {
		return seed
	}
	warning.Do(func() { fmt.Fprintf(os.Stderr, "muster: %s=%s changes the run of every seed\n", SaltVariable, salt) })
	hash := fnv.New64a()
	hash.Write([]byte(salt + " salt")) // the suffix spreads the last digit over all bits
	return seed + hash.Sum64()
}
