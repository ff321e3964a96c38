package discovery_test

import (
	"testing"

	"muster/simtest"
)

// Without names, Catalog runs every applicable scenario. README.md lists those that discovery fails.
func TestCatalog(t *testing.T) {
	simtest.Catalog(t, "system.yaml", "leader-killed")
}
