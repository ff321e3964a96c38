//go:build !noslow

package conformance_test

import (
	"flag"
	"strings"
	"testing"

	"muster/internal/testing/slow"
	"muster/simtest"
)

var scenariosFlag = flag.String("scenarios", "leader-isolated",
	"the `names` of the scenarios of TestGuarantees, separated by spaces; empty for the whole catalog")

// TestGuarantees is the conformance suite for muster's registry. By default it checks linearizability, failover and
// convergence under a partition. make test-conformance adds a kill and a skewed clock.
func TestGuarantees(t *testing.T) {
	slow.Long(t)
	simtest.Catalog(t, "../cmd/registry", strings.Fields(*scenariosFlag)...)
}
