//go:build wasip1 && !drivers

package main

import "muster/registries"

// drivers are left out of the catalog's guest, which everybody builds first.
var drivers []registries.Connector
