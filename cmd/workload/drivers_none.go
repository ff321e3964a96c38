//go:build wasip1

package main

import "muster/cmd/workload/internal/protocol"

// drivers is empty in the catalog's guest, to keep every user's first build small. The guest for a registry with its
// own protocol is generated, with a list of that one driver.
var drivers []protocol.Driver
