package etcd

import (
	"fmt"
	"strconv"

	"muster/registries"
)

// The sizes of a simulated node's database, in bytes. A simulated machine holds the whole quota in its memory.
const (
	minSimulatedQuota, maxSimulatedQuota = 4 << 20, 128 << 20
	// writeBytes is more than an instance takes, with its lease and the free space of pages.
	writeBytes = 1 << 10
	// largeWrite is the factor for registries.Tuning.LargeValues. Such an instance may need a page of its own.
	largeWrite = 4
)

// maxVerified is the number of leases up to which a simulated node can run etcd's assertions. One of them compares all
// leases after every write, so its cost grows with the square of their number.
const maxVerified = 200

// tooLargeToVerify reports whether a simulated node has too many leases for etcd's assertions.
func tooLargeToVerify(tuning registries.Tuning) bool {
	return tuning.Simulated && tuning.Instances > maxVerified
}

// forSize returns the arguments that fit a simulated node to its load.
func forSize(tuning registries.Tuning) []string {
	if !tuning.Simulated {
		return nil
	}
	return []string{"--" + quota, strconv.Itoa(simulatedQuota(tuning))}
}

// simulatedQuota returns the size in bytes of a database that has room for the load.
func simulatedQuota(tuning registries.Tuning) int {
	writes := tuning.Writes
	if tuning.LargeValues {
		writes *= largeWrite
	}
	return min(max(writes, minSimulatedQuota/writeBytes), maxSimulatedQuota/writeBytes) * writeBytes
}

// checkSize returns an error if the instances cannot fit.
func checkSize(tuning registries.Tuning) error {
	const maxInstances = maxSimulatedQuota / writeBytes
	if tuning.Simulated && tuning.Instances > maxInstances {
		return fmt.Errorf("the load has %d instances, but a simulated etcd has room for %d; use fewer, or muster live",
			tuning.Instances, maxInstances)
	}
	return nil
}
