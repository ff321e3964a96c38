//go:build wasip1

package rand

import _ "unsafe" // for go:linkname

// runtime_rand does not depend on the runtime's own draws; see runtime/sim_random.go.
//
//go:linkname runtime_rand runtime.programRand
func runtime_rand() uint64
