//go:build wasip1 && !go1.27

package runtime

// lockStep is what each runtime lock adds to m.locks.
const lockStep = 1
