package main

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyWhoeverWaitsIsToldOfABuild(t *testing.T) {
	for lasts, want := range map[time.Duration]string{slowAfter / 2: "", 2 * slowAfter: "building\n"} {
		synctest.Test(t, func(t *testing.T) {
			var said bytes.Buffer
			stop := progress.IfSlow(&said, "building")
			time.Sleep(lasts)
			stop()
			require.Equal(t, want, said.String())
		})
	}
}

func TestBuildingWantsGo(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	var said bytes.Buffer
	require.Equal(t, exit.Failed, execute(t.Context(), []string{"build", "."}, &said, &said))
	require.Equal(t, "muster: no Go here to build . with: want the go command in PATH\n", said.String())
}
