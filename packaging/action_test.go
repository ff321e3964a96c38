package packaging

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNamesInTheAction(t *testing.T) {
	action, err := os.ReadFile("../action.yml")
	require.NoError(t, err)
	used := regexp.MustCompile(`steps\.names\.outputs\.(\w+)`).FindAllStringSubmatch(string(action), -1)
	require.NotEmpty(t, used)
	for _, c := range []struct {
		inputs        []string
		artifact, out string
	}{
		{[]string{"OUT=muster-runs", "JOB_INDEX=0", "JOB_TOTAL=1"}, "muster-runs", "muster-runs"},
		{[]string{"OUT=build/runs/", "JOB_TOTAL="}, "runs", "build/runs"},
		{[]string{"OUT=./a/../-b c"}, "-b c", "-b c"},
		{[]string{"OUT=runs", "JOB_INDEX=1", "JOB_TOTAL=2"}, "runs-2", "runs"},
		{[]string{"OUT=runs", "ARTIFACT=a/b:\"<>|*?\\\r\nc", "JOB_INDEX=1", "JOB_TOTAL=2"}, "a-b----------c", "runs"},
	} {
		project := t.TempDir()
		outputs := map[string]string{}
		// With "uses: ./", the action's path has this form.
		for line := range strings.Lines(shell(t, project, c.inputs, "'"+root(t)+"/./packaging/ci-names'")) {
			name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
			outputs[name] = value
		}
		require.Equal(t, c.artifact, outputs["artifact"])
		require.Regexp(t, "^"+c.artifact+"-[0-9a-f]{8}$", outputs["spare"])
		require.True(t, strings.HasSuffix(outputs["out"], filepath.Join(filepath.Base(project), c.out)), outputs["out"])
		require.Equal(t, filepath.Join(root(t), "build", "guests"), outputs["guests"])
		for _, found := range used {
			require.Contains(t, outputs, found[1])
		}
	}
}
