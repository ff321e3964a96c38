//go:build wasip1 && go1.27

package runtime

// lockStep is by how much a lock of the runtime counts in m.locks. What is below that counts other things.
const lockStep = mutexMLocksDelta
