package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/results/knownfile"
	"muster/internal/testing/slow"
	"muster/model/run"
	"muster/sim/trace"
)

// harms groups the defects of the table defective by what they do to clients. It follows from their descriptions, and
// not from the checker's symptoms. A defect may do several kinds of harm.
var harms = map[string][]string{
	"a write is lost": {
		"consensus/ackBeforeCommit", "storage/neverSync", "registry/forgetLate", "registry/snapshotEnables",
		"registry/snapshotWithoutThreshold",
	},
	"a list is old": {
		"consensus/leaseReads", "node/servesBeforeCatchUp", "registry/staleRevision",
		"consensus/ackBeforeCommit", // a read may come between the acknowledgement and the commit
	},
	"a live instance is missing or unhealthy": {
		"distro/skipSync", "distro/oneQueue", "liveness/beatWrongInstance",
		"liveness/takeOverLastBeats", "liveness/checkEverybody", "distro/deleteFromAnyone", "distro/changeFromAnyone",
		"node/servesBeforeCatchUp", "connected/neverRedo",
	},
	"a dead instance is listed or healthy": {
		"liveness/neverExpire", "liveness/beatWrongInstance", "distro/removalIgnored", "distro/snapshotOverNative",
		"distro/skipSync", "distro/ageByWallClock", "rpc/neverSuspect", "connected/redoUnwanted",
		"registry/copiesAsNative", "registry/keepsOldConnections", "probe/neverProbe", "probe/acrossNamespaces",
		"distro/oneQueue",
	},
	"a subscriber misses a change": {
		"connected/newestByClock", "connected/neverRedo", "registry/changeDuringPush", "registry/unsubscribeAll",
		"registry/leaseNotRenewed", "registry/pushAcrossNamespaces",
	},
	"a list has foreign instances": {"registry/pushAcrossNamespaces"},
	"requests fail":                {"membership/silentPeerNeverDown"},
}

// doesOtherHarm reports whether a defect does a harm that a known one does not.
func doesOtherHarm(defect, known string) bool {
	for _, defects := range harms {
		if slices.Contains(defects, defect) && !slices.Contains(defects, known) {
			return true
		}
	}
	return false
}

// failure is a run that a defect has made fail, with the entries that its report offers.
type failure struct {
	name, defect string
	folder       run.Folder
	violated     []string
	offered      []run.KnownFailure
}

// failureOf returns the first run that shows a row of the table defective.
func failureOf(t *testing.T, row int) failure {
	c := defective[row]
	f := failure{name: fmt.Sprintf("%s (%s)", c.defect, c.noticed[0]), defect: c.defect}
	_, broken := withoutAndWith(t, row)
	var recorded run.Run
	var verdicts []checker.Verdict
	firstSeed(t, func(seed uint64) bool {
		recorded, f.folder = runOnce(t, broken, seed, trace.None)
		byProperty := verdictsOn(t, broken, seed, f.folder)
		verdicts = nil
		for _, property := range checker.Properties {
			if v := byProperty[property]; v.Outcome == checker.Violated && !v.AsExpected() {
				verdicts = append(verdicts, v)
			}
		}
		return len(unnoticed(byProperty, c.noticed)) == 0
	})
	for _, v := range verdicts {
		f.violated = append(f.violated, string(v.Property))
	}
	path, offer := filepath.Join(t.TempDir(), "known.yaml"), knownfile.Offer(recorded, verdicts)
	t.Logf("%s:\n%s", f.name, offer)
	require.NoError(t, os.WriteFile(path, []byte(offer), 0o666))
	var err error
	f.offered, err = knownfile.Read(path)
	require.NoError(t, err)
	return f
}

// acceptedBy reports whether some entries accept all violations of the run.
func (f failure) acceptedBy(t *testing.T, entries []run.KnownFailure) bool {
	for _, property := range f.violated { // this saves most of the judging
		names := func(e run.KnownFailure) bool { return slices.Contains(e.Properties, property) }
		if !slices.ContainsFunc(entries, names) {
			return false
		}
	}
	in, expected, err := checker.ReadInput(f.folder)
	require.NoError(t, err)
	in.Run.Known.Failures = entries
	return !slices.ContainsFunc(checker.Judge(t.Context(), in, expected), func(v checker.Verdict) bool {
		return v.Outcome == checker.Violated && !v.AsExpected()
	})
}

// The entries that are offered for a defect accept its run, and none of a defect with a different harm. The sample has
// lost writes and stale reads after the same fault. The test is not parallel, so that TestDefectsAreNoticed follows it,
// and reuses its runs.
func TestOfferedEntriesAcceptNoOtherHarm(t *testing.T) {
	slow.Test(t, "it simulates several defects")
	var failures []failure
	for row, c := range defective {
		require.True(t, doesOtherHarm(c.defect, ""), "add %s to harms", c.defect)
		inSample := c.scenario == "leader-isolated" && c.noticed[0] == checker.Linearizable
		if slow.Size(inSample, true) {
			failures = append(failures, failureOf(t, row))
		}
	}
	pairs := 0
	for _, known := range failures {
		assert.True(t, known.acceptedBy(t, known.offered), "%s is not accepted by its own entries", known.name)
		for _, other := range failures {
			if doesOtherHarm(other.defect, known.defect) {
				pairs++
				assert.False(t, other.acceptedBy(t, known.offered), "those of %s accept %s", known.name, other.name)
			}
		}
	}
	t.Logf("%d runs, and %d pairs with different harms", len(failures), pairs)
}
