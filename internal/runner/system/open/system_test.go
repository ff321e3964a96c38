package open

import (
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/source"
	"muster/internal/runner/system/source/systemfile"
	"muster/model/run"
	"muster/sim/guest"
)

func TestRunOfAnUnknownVersionIsRefused(t *testing.T) {
	stored := run.Run{Options: map[string]string{run.OptionRegistry: "etcd@2.0.0"}}
	_, err := Again(t.Context(), stored, io.Discard)
	require.ErrorContains(t, err, `unknown etcd version "2.0.0"`)
}

func TestSourceNamesWhatWasBuilt(t *testing.T) {
	shimmed := modules{server: guest.Program{Shims: "os/user.go"}}
	edited := &systemfile.File{Settings: systemfile.Settings{Server: "/src/edited"}, Path: "system.yaml", Node: true}
	for want, s := range map[string]struct {
		Spec    source.Spec
		modules modules
	}{
		"": {Spec: source.Spec{}},
		"etcd@/src/server, with your shims os/user.go": {
			Spec: source.Spec{Registry: "etcd@/src/server"}, modules: shimmed,
		},
		"system.yaml with the server /src/edited": {Spec: source.Spec{}.WithFiles([2]*systemfile.File{edited})},
	} {
		assert.Equal(t, want, (&System{Resolved: received(t, s.Spec), modules: s.modules}).Source())
	}
}

// received describes a spec without looking for its folders.
func received(t *testing.T, spec source.Spec) source.Resolved {
	resolved, err := spec.Received()
	require.NoError(t, err)
	return resolved
}
