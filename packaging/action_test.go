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

// TestTheActionComparesAPullRequest runs the action's script in a shallow clone, with a muster that prints its
// arguments and finds every comparison worse.
func TestTheActionComparesAPullRequest(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "muster"), []byte(`#!/bin/sh
		echo "$*"
		case "$*" in *--against*) mkdir -p o/against/a; echo WORSE >o/against/a/comparison.md; exit 1; esac`), 0o777))
	base := strings.TrimSpace(shell(t, folder, []string{"GIT_CONFIG_GLOBAL=" + os.DevNull}, `git init -q -b pr origin
		for i in 1 2; do git -C origin -c user.name=a -c user.email=a@b commit -q --allow-empty -m $i; done
		git -C origin branch main HEAD~; git -C origin rev-parse main`))
	compared := `[^\n]* --against ` + base + ` --for 3m\nstatus 1\nWORSE\n\nreport .*commit\n$`
	for inputs, want := range map[string]string{
		"NODE=./n PULL_REQUEST_BASE=" + base:                "\nexplore" + compared,
		"NODE=./n SCENARIOS=calm AGAINST=origin/main":       "\nsimulate calm" + compared,
		"NODE=./n AGAINST=none PULL_REQUEST_BASE=" + base:   "status 0\nreport",
		"NODE=example.com/n@v1.0 PULL_REQUEST_BASE=" + base: "status 0\nreport",
		"PULL_REQUEST_BASE=" + base:                         "status 0\nreport",
		"NODE=./n":                                          "status 0\nreport",
	} {
		environment := append(strings.Fields(inputs), "OUT=o", "GITHUB_STEP_SUMMARY=summary", "F="+folder, "R="+root(t))
		require.Regexp(t, "(?s)"+want, shell(t, t.TempDir(), environment, `git clone -q --depth 1 "file://$F/origin" .
			set +e; MUSTER=$F/muster "$R/packaging/ci"; echo status $?; cat summary; git cat-file -t `+base+`; :`))
	}
}

func TestTheActionReadsABaselineBeforeItReplacesIt(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "muster"), []byte(`#!/bin/sh
		case "$1 $2" in
		"compare --write") echo new >"$3" ;;
		compare*) echo "compared with $(cat "$2")" ;;
		*) echo "$1" ;;
		esac`), 0o777))
	environment := []string{"MUSTER=./muster", "OUT=o", "BASELINE=o/baseline.json", "GITHUB_STEP_SUMMARY=summary"}
	require.Contains(t, shell(t, folder, environment,
		"mkdir o; echo old >$BASELINE; '"+root(t)+"/packaging/ci'; cat summary $BASELINE"), "compared with old\nnew\n")
}
