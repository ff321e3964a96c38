package restructure

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/internal/wasm"
)

// requireDeferrable checks that a module finishes to the result of Metered, at once and function by function.
func requireDeferrable(t *testing.T, original []byte) {
	want, err := Metered(original)
	deferred, deferredErr := Deferred(original)
	require.Equal(t, err == nil, deferredErr == nil)
	if err != nil {
		return
	}
	untouched := bytes.Clone(deferred)
	whole, err := NewFinisher(deferred)
	require.NoError(t, err)
	metered, err := wasm.Parse(want)
	require.NoError(t, err)
	finished, err := wasm.Parse(whole.Module())
	require.NoError(t, err)
	require.Equal(t, metered.Bodies, finished.Bodies)

	single, err := NewFinisher(deferred)
	require.NoError(t, err)
	for range 2 { // an engine translates a function again
		for function, body := range metered.Bodies {
			require.Equal(t, body, single.Body(function))
		}
	}
	require.Equal(t, untouched, deferred, "the module may be a shared mapping")
}

func TestDeferredFunctionsFinishAsMeteredOnes(t *testing.T) {
	source := rand.NewChaCha8([32]byte{1})
	for range 100 {
		data := make([]byte, 200)
		_, _ = source.Read(data) // it never fails
		function := draw(&random{data})
		requireDeferrable(t, assemble(version, function.body(), callee))
	}
}

func FuzzFinisher(f *testing.F) {
	deferred, err := Deferred(assemble(version, countdown().body(), callee))
	require.NoError(f, err)
	f.Add(deferred)
	f.Add(deferred[:len(deferred)-1])
	f.Fuzz(func(t *testing.T, data []byte) {
		if finisher, _ := NewFinisher(data); finisher != nil {
			_, err := wasm.Parse(finisher.Module())
			require.NoError(t, err)
		}
	})
}

func TestOnlyDeferredModulesHaveAFinisher(t *testing.T) {
	original := assemble(version, countdown().body(), callee)
	finisher, err := NewFinisher(original)
	require.NoError(t, err)
	require.Nil(t, finisher)

	m, err := parseGo(original)
	require.NoError(t, err)
	m.storePending([]byte{1})
	_, err = NewFinisher(m.Encode())
	require.EqualError(t, err, "its list of pending functions is damaged")
}
