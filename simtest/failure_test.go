package simtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/sim/disk"
	"muster/simtest/simtestcore"
)

func TestAFailingSeedEndsWithOneCommand(t *testing.T) {
	defer func(given string) { *knownFile = given }(*knownFile)
	*knownFile = "my known.yaml"
	a := &attempt{pack: "p", test: "T", seed: 2, disk: disk.Strict, chosen: true}
	require.Regexp(t, `^next    go test p -run \S+( -short)? '-muster.known=my known.yaml' -muster.disk=strict$`,
		a.ending())
	require.Equal(t, testing.Short(), strings.Contains(a.ending(), " -short"))

	failed := simtestcore.Result{
		Verdicts: []verdict.Verdict{verdict.Verdict(violated(simtestcore.Test, "", "", 3*time.Second, "it is lost"))},
		Injections: []run.Injection{
			{At: time.Second, Text: "crash n1", HadEffect: true}, {At: 2 * time.Second, Text: "pause n2"},
			{At: 4 * time.Second, Text: "kill n3", HadEffect: true},
		},
	}
	a.failure, a.next = &screen{title: "T seed 2", Brief: failed.Brief()}, "muster explain f"
	require.Equal(t, `
T seed 2: FAILED

  violated  At 3.0 s: it is lost.
            Before: At 1.0 s: crash n1. Violates test.

  report  the next command writes it
  next    muster explain f`, a.ending())
}
