package inspect

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestDiffNamesDifferentInputs(t *testing.T) {
	var out bytes.Buffer
	folders := make([]run.Folder, 2)
	for i := range folders {
		folders[i] = run.Folder(t.TempDir())
		require.NoError(t,
			folders[i].WriteJSON(run.RunFile, run.Run{Format: run.Format, Scenario: "calm", Seed: uint64(i),
				Guests: []run.Guest{{Name: "registry", SHA256: strings.Repeat(string("ab"[i]), 64)},
					{Name: "workload", SHA256: "c"}}}))
	}
	printInputs(&out, folders[0], folders[1])
	require.Equal(t,
		"The seeds differ: 0 and 1.\n"+
			"The programs differ: registry (build aaaaaaaaaaaa) and registry (build bbbbbbbbbbbb).\n", out.String())
}
