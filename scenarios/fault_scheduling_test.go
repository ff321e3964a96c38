package scenarios

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/document"
	"muster/sim"
)

func TestSchedulingFaultsInFiles(t *testing.T) {
	const preempt, delay = `"kind": "preempt", "on": ["node:1"]`, `"kind": "delay", "on": ["node:1"]`
	for _, c := range []struct{ fault, words, wrong string }{
		{fault: preempt, words: "preempt the goroutines of n1"},
		{fault: preempt + `, "share": 0.05, "delay": "20ms"`, words: "of n1 at 5 % of the sites for up to 20ms"},
		{fault: preempt + `, "site": "a.go:1, raft"`, words: "of n1 at a.go:1, raft"},
		{fault: preempt + `, "site": "raft", "share": 0.5`, words: "of n1 at 50 % of the sites in raft"},
		{fault: delay + `, "site": "a.go:1", "delay": "1s"`, words: "delay a goroutine of n1 by 1s at a.go:1"},
		{fault: preempt + `, "share": 2`, wrong: "preempt: share must be above 0 and at most 1, got 2"},
		{fault: preempt + `, "delay": "-1s"`, wrong: "preempt: delay must be above 0, got -1s"},
		{fault: preempt + `, "delay": "2h"`, wrong: "preempt: delay must be at most 1h, got 2h0m0s"},
		{fault: preempt + `, "site": "a.go,"`, wrong: `preempt: invalid site ""`},
		{fault: delay + `, "delay": "1s"`, wrong: "delay: site is missing; give a file and a line"},
		{fault: delay + `, "site": "a.go:1"`, wrong: "delay: delay must be above 0, got 0s"},
		{fault: delay + `, "site": "a.go:0", "delay": "1s"`, wrong: `invalid site "a.go:0": must be a line such as`},
		{fault: delay + `, "site": "a.go,b.go", "delay": "1s"`, wrong: "site must be a single one"},
		{fault: `"kind": "pause", "on": ["any"], "site": "a.go"`, wrong: "pause cannot have a site"},
	} {
		var fault Fault
		d, err := document.Parse("", []byte("{"+c.fault+"}"))
		require.NoError(t, err)
		err = d.Decode(&fault)
		require.NoError(t, err, c.fault)
		if err = fault.validate(3, 0); c.wrong != "" {
			require.ErrorContains(t, err, c.wrong)
			continue
		}
		require.NoError(t, err, c.fault)
		_, words, err := troupe(1).resolve(1, fault)
		require.NoError(t, err)
		require.Contains(t, words, c.words)
	}
}

// A scenario must not accept a site that the simulator refuses later.
func FuzzSitesFollowTheSimulatorsRule(f *testing.F) {
	for _, site := range []string{
		"", "/", "a.go", "a.go:1", "a.go:0", "a.go:", "a.go:+1", "a:1", ":1", "a b.go", "a,b", "x.org/m@v1/a.go:1:2",
	} {
		f.Add(site)
	}
	f.Fuzz(func(t *testing.T, site string) {
		require.Equal(t, fmt.Sprint(sim.CheckSite(site)), fmt.Sprint(checkSite(site)))
	})
}
