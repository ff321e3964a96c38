package test

import (
	"testing"

	"muster/simtest"
)

// Without names, Catalog runs every applicable scenario.
func TestConformance(t *testing.T) {
	simtest.Catalog(t, "system.yaml", "leader-killed", "clocks", "except", "drift-then-partition")
}
