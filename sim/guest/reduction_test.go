package guest_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/guest"
)

func TestStandInsReplacePackagesAndFiles(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	options := downloading(t, map[string]string{
		"far.go":       "package far\n\nimport \"example.com/far/clouds/one\"\n\nfunc Go() { one.Go() }\n",
		"registers.go": "package far\n\nimport _ \"example.com/far/extension\"\n",
		"clouds/one/one.go": "package one\n\nimport _ \"example.com/far/client\"\n\n" +
			"func Go() { println(\"<<cloud>>\") }\n",
		"client/client.go":       "package client\n\nfunc init() { println(\"<<client>>\") }\n",
		"extension/extension.go": "package extension\n\nfunc init() { println(\"<<extension>>\") }\n",
	})
	whole := []string{"<<cloud>>", "<<client>>", "<<extension>>"}
	require.ElementsMatch(t, whole, markers(t, options))

	options.Reduction = &guest.Reduction{StandIns: map[string]string{
		"example.com/far/clouds/*":     `func Go() { println("<<stand in>>") }`,
		"example.com/far/registers.go": "",
		"example.com/absent":           "",
	}}
	require.Equal(t, []string{"<<stand in>>"}, markers(t, options))
	built, err := guest.Build(t.Context(), options)
	require.NoError(t, err)
	sources, err := built.Sources(t.Context())
	require.NoError(t, err)
	for _, source := range sources {
		require.NotContains(t, source.Name, "client.go")
	}

	shim := "package one\n\nfunc Go() { println(\"<<shim>>\") }\n"
	writeTree(t, filepath.Join(options.Dir, "_shims"), map[string]string{"example.com/far/clouds/one/shim.go": shim})
	require.ElementsMatch(t, []string{"<<shim>>", "<<client>>"}, markers(t, options), "the user's shims come first")
}
