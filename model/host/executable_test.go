package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExecutablesAreToldApart(t *testing.T) {
	hash := func(id, end string) string {
		path := filepath.Join(t.TempDir(), "program")
		require.NoError(t, os.WriteFile(path, []byte("Go\x00\x00"+id+strings.Repeat(" ", 100<<10)+end), 0o644))
		sum, err := hashFile(path)
		require.NoError(t, err)
		return sum
	}
	id := func(content string) string {
		return strings.Repeat(strings.Repeat("a", 20)+"/", 3) + strings.Repeat(content, 20)
	}
	require.NotEqual(t, hash(id("b"), ""), hash(id("c"), ""))
	require.Equal(t, hash(id("b"), "one"), hash(id("b"), "two"), "the build ID stands for the rest")
	require.NotEqual(t, hash("redacted", "one"), hash("redacted", "two"))
}
