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
	"muster/checker/knownfile"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/sim/trace"
)

// harm is something that defects do to clients.
type harm struct {
	// symptoms are those of the incidents that show it. A subscriber's missed change has none of its own, because a
	// node passes its defects on to its subscribers.
	symptoms []verdict.Symptom
	defects  []string
}

// harms groups the defects of the table defective. It follows from their descriptions, and not from the symptoms of
// their runs. A defect may do several kinds of harm.
var harms = map[string]harm{
	"a write is lost": {[]verdict.Symptom{verdict.LostWrite}, []string{
		"consensus/ackBeforeCommit", "storage/neverSync", "registry/forgetLate", "registry/snapshotEnables",
		"registry/snapshotWithoutThreshold",
	}},
	"a list is old": {[]verdict.Symptom{verdict.StaleRead}, []string{
		"consensus/leaseReads", "consensus/wallClockLease", "node/servesBeforeCatchUp", "registry/staleRevision",
		"consensus/ackBeforeCommit", // a read may come between the acknowledgement and the commit
	}},
	"a live instance is missing or unhealthy": {[]verdict.Symptom{verdict.MissingInstance}, []string{
		"distro/skipSync", "distro/oneQueue", "liveness/beatWrongInstance",
		"liveness/takeOverLastBeats", "liveness/checkEverybody", "distro/deleteFromAnyone", "distro/changeFromAnyone",
		"node/servesBeforeCatchUp", "connected/neverRedo",
	}},
	"a dead instance is listed or healthy": {[]verdict.Symptom{verdict.DeadInstance}, []string{
		"liveness/neverExpire", "liveness/beatWrongInstance", "distro/removalIgnored", "distro/snapshotOverNative",
		"distro/skipSync", "distro/ageByWallClock", "rpc/neverSuspect", "connected/redoUnwanted",
		"registry/copiesAsNative", "registry/keepsOldConnections", "probe/neverProbe", "probe/acrossNamespaces",
		"distro/oneQueue", "membership/silentPeerNeverDown",
	}},
	"a subscriber misses a change": {nil, []string{
		"connected/newestByClock", "connected/neverRedo", "registry/changeDuringPush", "registry/unsubscribeAll",
		"registry/leaseNotRenewed", "registry/pushAcrossNamespaces",
	}},
	"a list has foreign instances": {
		[]verdict.Symptom{verdict.WrongData, verdict.OtherSymptom}, []string{"registry/pushAcrossNamespaces"},
	},
	"requests fail": {[]verdict.Symptom{verdict.Outage}, []string{"openapi/refusesForwarded"}},
}

// otherHarms returns the harms that a defect does and a known one does not.
func otherHarms(defect, known string) (others []harm) {
	for _, h := range harms {
		if slices.Contains(h.defects, defect) && !slices.Contains(h.defects, known) {
			others = append(others, h)
		}
	}
	return others
}

func (h harm) isShownBy(i verdict.Incident) bool {
	return slices.ContainsFunc(i.Symptoms, func(s verdict.Symptom) bool { return slices.Contains(h.symptoms, s) })
}

// failure is a run that a defect has made fail, with the entries that its report offers.
type failure struct {
	name, defect string
	folder       run.Folder
	violated     []verdict.Verdict
	offered      []run.KnownFailure
}

// failureOf returns the first run that shows a row of the table defective.
func failureOf(t *testing.T, row int) failure {
	c := defective[row]
	f := failure{name: fmt.Sprintf("%s (%s)", c.defect, c.noticed[0]), defect: c.defect}
	_, broken := withoutAndWith(t, row)
	var recorded run.Run
	firstSeed(t, func(seed uint64) bool {
		recorded, f.folder = runOnce(t, broken, seed, trace.None)
		byProperty := verdictsOn(t, broken, seed, f.folder)
		f.violated = nil
		for _, property := range checker.Properties {
			if v := byProperty[property]; v.Outcome == verdict.Violated && !v.AsExpected() {
				f.violated = append(f.violated, v)
			}
		}
		return len(unnoticed(byProperty, c.noticed)) == 0
	})
	path, offer := filepath.Join(t.TempDir(), "known.yaml"), knownfile.Offer(recorded, f.violated)
	t.Logf("%s:\n%s", f.name, offer)
	require.NoError(t, os.WriteFile(path, []byte(offer), 0o666))
	var err error
	f.offered, err = knownfile.Read(path)
	require.NoError(t, err)
	return f
}

// judgedWith returns the incidents of the run's violations, given some known failures.
func (f failure) judgedWith(t *testing.T, entries []run.KnownFailure) (all []verdict.Incident) {
	isNamed := func(v verdict.Verdict) bool {
		return slices.ContainsFunc(entries, func(e run.KnownFailure) bool {
			return slices.Contains(e.Properties, string(v.Property))
		})
	}
	verdicts := f.violated
	if slices.ContainsFunc(verdicts, isNamed) { // this saves much of the judging
		in, expected, err := checker.ReadInput(f.folder)
		require.NoError(t, err)
		in.Run.Known.Failures = entries
		verdicts = checker.Judge(t.Context(), in, expected)
	}
	for _, v := range verdicts {
		if v.Known || !v.AsExpected() {
			all = append(all, v.Incidents...)
		}
	}
	return all
}

// The entries that are offered for a defect accept its run, and no incident that shows a different harm. The sample has
// lost writes and stale reads after the same fault. The test is not parallel, so that TestDefectsAreNoticed follows it,
// and reuses its runs.
func TestOfferedEntriesAcceptNoOtherHarm(t *testing.T) {
	slow.Test(t, "it simulates several defects")
	var failures []failure
	for row, c := range defective {
		require.NotEmpty(t, otherHarms(c.defect, ""), "add %s to harms", c.defect)
		inSample := c.scenario == "leader-isolated" && c.noticed[0] == verdict.Linearizable
		if slow.Size(inSample, true) {
			failures = append(failures, failureOf(t, row))
		}
	}
	isNew := func(i verdict.Incident) bool { return i.Known == "" }
	compared := 0
	for _, known := range failures {
		assert.False(t, slices.ContainsFunc(known.judgedWith(t, known.offered), isNew),
			"%s is not accepted by its own entries", known.name)
		for _, other := range failures {
			others := otherHarms(other.defect, known.defect)
			if len(others) == 0 {
				continue
			}
			incidents := other.judgedWith(t, known.offered)
			assert.True(t, slices.ContainsFunc(incidents, isNew), "those of %s accept %s", known.name, other.name)
			for _, i := range incidents {
				if slices.ContainsFunc(others, func(h harm) bool { return h.isShownBy(i) }) {
					compared++
					assert.Empty(t, i.Known, "an entry of %s accepts an incident of %s: %s", known.name, other.name, i)
				}
			}
		}
	}
	require.Positive(t, compared, "no incident shows a harm that another defect lacks")
}
