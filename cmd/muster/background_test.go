package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// backgroundVariable is set in the process of a background test.
const backgroundVariable = "MUSTER_TEST_IN_BACKGROUND"

// backgroundSlots limits how many clusters run beside the other tests.
var backgroundSlots = make(chan struct{}, 3)

// ranInBackground is for slow tests that mostly wait, but cannot be parallel because they set environment variables or
// watch child processes. It runs the test in a process of its own while the sequential tests continue, and reports its
// result. Only in that process does it return false.
//
// Tests start in the order of their files' names, so these belong in files that sort early.
func ranInBackground(t *testing.T, why string) bool {
	slow.Test(t, why)
	if os.Getenv(backgroundVariable) != "" {
		return false
	}
	livePrograms(t) // else the processes would link them at the same time
	self, err := os.Executable()
	require.NoError(t, err)
	test := exec.CommandContext(t.Context(), self, "-test.v", "-test.timeout=15m", "-test.run=^"+t.Name()+"$")
	test.Env = append(os.Environ(), backgroundVariable+"=1")
	test.Dir, err = os.Getwd() // a sequential test may have changed it when a slot is free
	require.NoError(t, err)
	var output []byte
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		backgroundSlots <- struct{}{}
		output, err = test.CombinedOutput()
		<-backgroundSlots
	}()
	t.Parallel()
	<-ended
	t.Logf("%s", output)
	require.NoError(t, err)
	if strings.Contains(string(output), "--- SKIP: ") {
		t.SkipNow()
	}
	require.Contains(t, string(output), "--- PASS: "+t.Name()+" ")
	return true
}
