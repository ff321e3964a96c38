package guest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAssertionsAreOnUnlessTheSDKNeedsC(t *testing.T) {
	const old = "require " + sdkModule + " v0.4.3-default-no-op\n"
	for name, c := range map[string]struct {
		mod         string
		given, want []string
		tooOld      string
	}{
		"no SDK":       {given: []string{"a"}, want: []string{"a", sdkOn}},
		"first pure":   {mod: "require " + sdkModule + " v0.4.4-default-no-op\n", want: []string{sdkOn}},
		"old":          {mod: old, want: []string{sdkOff}, tooOld: "v0.4.3-default-no-op"},
		"old and live": {mod: "require " + sdkModule + " v0.4.3\n", want: []string{sdkOff}, tooOld: "v0.4.3"},
		"raised":       {mod: old + "replace " + sdkModule + " => " + sdkModule + " v0.5.0\n", want: []string{sdkOn}},
		"in a folder":  {mod: old + "replace " + sdkModule + " => ../sdk\n", want: []string{sdkOn}},
		"switched off": {mod: old, given: []string{sdkOff}, want: []string{sdkOff}},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			require.NoError(t, os.WriteFile(filepath.Join(root, "go.mod"), []byte("module m\n"+c.mod), 0o644))
			tags, tooOld := Options{Dir: filepath.Join(root, "cmd", "server"), Tags: c.given}.tags()
			require.Equal(t, c.want, tags)
			require.Equal(t, c.tooOld, tooOld)
		})
	}
}
