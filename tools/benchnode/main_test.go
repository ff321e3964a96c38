//go:build linux

package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCompleteLists(t *testing.T) {
	list := []byte(strings.Repeat(`{"ip":"10.0.0.1"},`, serviceSize))
	require.NoError(t, complete(serviceSize)(list, nil))
	require.Error(t, complete(serviceSize)(list[len(`{"ip":`):], nil), "an instance less")
	require.ErrorIs(t, complete(serviceSize)(list, os.ErrClosed), os.ErrClosed)
}

// TestRows measures some rows in small, at nodes that are started for them.
func TestRows(t *testing.T) {
	registry := filepath.Join(t.TempDir(), "registry")
	output, err := exec.Command("go", "build", "-o", registry, "../../cmd/registry").CombinedOutput()
	require.NoError(t, err, "%s", output)
	for _, name := range []string{"register-http", "register-grpc", "register-persistent", "register-services",
		"query-http", "query-grpc"} {
		t.Run(name, func(t *testing.T) {
			s := settings{
				registry: registry, figures: filepath.Join(t.TempDir(), "figures.json"), scale: 0.002, only: name,
			}
			var table strings.Builder
			require.NoError(t, benchmark(t.Context(), s, &table))
			require.Contains(t, table.String(), "r-nacos 0.8.8")
			text, err := os.ReadFile(s.figures)
			require.NoError(t, err)
			var figures []figure
			require.NoError(t, json.Unmarshal(text, &figures))
			require.Len(t, figures, 1)
			require.Equal(t, name, figures[0].Name)
			require.Positive(t, figures[0].Rate)
		})
	}
}

func TestWrongSettings(t *testing.T) {
	registry := os.Args[0] // any file will do
	for name, c := range map[string]struct {
		settings settings
		want     string
	}{
		"no such row":     {settings{registry: registry, scale: 1, only: "tea"}, "choose one of register-http"},
		"no such program": {settings{registry: "nowhere", scale: 1}, "make build/registry"},
		"no scale":        {settings{registry: registry}, "must be greater than 0"},
	} {
		t.Run(name, func(t *testing.T) {
			require.ErrorContains(t, benchmark(t.Context(), c.settings, new(strings.Builder)), c.want)
		})
	}
}
