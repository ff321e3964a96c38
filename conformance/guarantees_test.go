package conformance_test

import (
	"flag"
	"strings"
	"testing"

	"muster/model/testing/slow"
	"muster/simtest"
)

var (
	scenariosFlag = flag.String("scenarios", "leader-isolated",
		"the `names` or files of the scenarios of TestGuarantees, separated by spaces; empty for the whole catalog")
	systemFlag = flag.String("system", "",
		"what TestGuarantees tests: a registry's `name`, a system file or a node's package (default: muster's node)")
)

// TestGuarantees is the conformance suite. By default it checks linearizability, failover and convergence of muster's
// registry under a partition. make test-conformance adds a kill and wrong clocks.
func TestGuarantees(t *testing.T) {
	slow.Test(t, "it builds the muster command")
	simtest.Catalog(t, *systemFlag, strings.Fields(*scenariosFlag)...)
}
