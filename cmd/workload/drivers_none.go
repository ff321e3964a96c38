//go:build wasip1 && !drivers

package main

import "muster/registries"

// drivers is empty in the catalog's guest, to keep every user's first build small.
var drivers []registries.Connector
