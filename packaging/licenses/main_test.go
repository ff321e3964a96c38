package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachPartHasItsLicence(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, write(&out, []string{"../../cmd/muster"}))
	for _, part := range []string{
		"Go's standard library", "github.com/tetratelabs/wazero v", "github.com/vbauerster/mpb/v8 v",
	} {
		require.True(t, strings.Contains(out.String(), "\n======== "+part), part)
	}
	require.True(t, strings.Contains(out.String(), "Copyright 2020-2023 wazero authors"), "from its NOTICE")
	require.ErrorContains(t, write(&out, []string{"./nowhere"}), "go list")
}
