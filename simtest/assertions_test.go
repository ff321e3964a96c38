package simtest_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// requireAssertions runs a test of the project on a program that fails an assertion after two seconds.
func requireAssertions(t *testing.T, test string, seeds ...string) {
	program, err := filepath.Abs("../cmd/muster/testdata/asserts")
	require.NoError(t, err)
	const savedCommand = "; grep -rh '^go test' testdata/simtest; cat runs/*/assertions.txt"
	output := project(t)("go test -v -muster.tags leaky -muster.out runs -run "+test+savedCommand, "PROGRAM="+program)
	for _, want := range append(seeds,
		`an assertion failed on n`, `: "few files are open" is false`, "$' -muster.tags=leaky",
		`never true: Sometimes "a file is closed twice"`, `never reached: Reachable "it has arguments"`,
	) {
		require.Contains(t, output, want)
	}
}

func TestAssertionsFailASeed(t *testing.T) {
	slow.Test(t, "it runs go test in another module")
	requireAssertions(t, "TestAsserts -muster.seeds 2", "--- PASS: TestAsserts/seed=1", "--- FAIL: TestAsserts/seed=2")
}

func TestAssertionsFailTheCatalog(t *testing.T) {
	slow.Test(t, "it loads muster's clients")
	requireAssertions(t, "TestCatalogAsserts", "--- FAIL: TestCatalogAsserts/calm/seed=1")
}

func TestTheCatalogAcceptsAKnownFailure(t *testing.T) {
	slow.Test(t, "it loads muster's clients")
	program, err := filepath.Abs("../cmd/muster/testdata/asserts")
	require.NoError(t, err)
	const known = "[{name: leak, reason: later, kind: wrong, properties: [asserted], " +
		`subject: Always "few files are open"}]`
	output := project(t)(`mkdir -p testdata/simtest && echo "$KNOWN" >testdata/simtest/known.yaml && `+
		"go test -v -muster.tags leaky -run TestCatalogAsserts", "PROGRAM="+program, "KNOWN="+known)
	require.Contains(t, output, "known failure leak, ")
	require.NotContains(t, output, "Violates asserted")
}
