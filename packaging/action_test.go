package packaging

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/revision"
	"muster/model/testing/slow"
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
	compared := `[^\n]* --against ` + base +
		` --for 3m\nstatus 1\n## muster: failed\. Against the base: WORSE\n\n### Scenarios: report .*commit\n$`
	const passed = "status 0\n## muster: passed. Scenarios: report"
	for inputs, want := range map[string]string{
		"NODE=./n PULL_REQUEST_BASE=" + base:                     "\nexplore" + compared,
		"NODE=./n SCENARIOS=calm AGAINST=origin/main":            "\nsimulate calm" + compared,
		"NODE=./n AGAINST=none PULL_REQUEST_BASE=" + base:        passed,
		"NODE=example.com/n@v1.0 PULL_REQUEST_BASE=" + base:      passed,
		"PULL_REQUEST_BASE=" + base:                              passed,
		"NODE=./n":                                               passed,
		"NODE=./n FAIL_ON_DIFFERENCE=true AGAINST=" + base:       "--for 3m --fail-on-difference\nstatus 1",
		"NODE=./n FAIL_ON_DIFFERENCE=yes":                        "must be true or false, got yes\nstatus 2",
		"NODE=./n PULL_REQUEST_HEAD=0 PULL_REQUEST_BASE=" + base: "status 2\n[^\n]*undecided[^\n]*Nothing could be",
	} {
		environment := append(strings.Fields(inputs), "OUT=o", "GITHUB_STEP_SUMMARY=summary", "F="+folder, "R="+root(t))
		require.Regexp(t, "(?s)"+want, shell(t, t.TempDir(), environment, `git clone -q --depth 1 "file://$F/origin" .
			set +e; MUSTER=$F/muster "$R/packaging/ci"; echo status $?; cat summary; git cat-file -t `+base+`; :`))
	}
}

// pullRequest makes a repository in which every commit has a branch of its name. The pull request updates one
// submodule and removes another, which has one of its own.
//
//	fork ── event ── newer ── latest      merge  = newer + head
//	  └── head                            synced = head + newer
//	                                      merged = latest + head
const pullRequest = `
	git config --global user.name a; git config --global user.email a@b
	git config --global protocol.file.allow always; git config --global uploadpack.allowFilter true
	commit() { git add -A; git commit -q --allow-empty -m $1; git branch $1; }
	for r in nested kept removed origin; do git init -q -b work $r; done
	for r in nested kept; do (cd $r; echo old >name; commit old); done
	(cd removed; git submodule -q add ../nested; commit old)
	cd origin; git submodule -q add ../kept; git submodule -q add ../removed; echo old >name; commit fork
	for c in event newer latest; do commit $c; done
	(cd ../kept; echo new >name; commit new)
	git reset -q --hard fork; git -C kept pull -q; git rm -q removed; echo new >name; commit head
	join() { git branch $1 $(git commit-tree -m $1 -p $2 -p $3 head^{tree}); }
	join merge newer head; join synced head newer; join merged latest head`

func TestTheActionFindsAndFetchesTheBase(t *testing.T) {
	slow.Test(t, "it makes many clones")
	folder := t.TempDir()
	environment := []string{"GIT_CONFIG_GLOBAL=" + folder + "/config", "F=" + folder, "R=" + root(t)}
	shell(t, folder, environment, pullRequest)
	for _, c := range []struct{ clone, variables, against, want string }{
		{clone: "--depth 1 -b merge", want: "newer"},
		{clone: "-b merge", want: "newer"},
		{clone: "--filter=blob:none -b merge", want: "newer"},
		{clone: "--depth 1 -b head", want: "fork"},
		{clone: "--depth 1 -b head", variables: "PULL_REQUEST_TARGET=merged", want: "fork"},
		{clone: "--depth 1 -b synced", variables: "PULL_REQUEST_HEAD=$(at synced)", want: "newer"},
		{clone: "--depth 1 -b merge", variables: "PULL_REQUEST_HEAD= PULL_REQUEST_BASE=$(at newer)", want: "newer"},
		{clone: "--depth 1 -b merge", against: "HEAD~2", want: "event"},
		{clone: "--depth 1 -b latest"}, // the default checkout of pull_request_target
	} {
		project := t.TempDir()
		said := shell(t, project, environment, `at() { git -C "$F/origin" rev-parse $1; }
			git clone -q `+c.clone+` "file://$F/origin" .; git submodule -q update --init --recursive --depth 1
			export PULL_REQUEST_BASE=$(at event) PULL_REQUEST_HEAD=$(at head) PULL_REQUEST_TARGET=latest
			`+c.variables+` "$R/packaging/ci-base" kept `+c.against+` || echo failed`)
		if c.want == "" {
			require.Regexp(t, "lacks the pull request's commit.* on the event pull_request,.*\nfailed", said)
			continue
		}
		words := strings.Fields(said)
		base, err := revision.Find(t.Context(), project, words[len(words)-1])
		require.NoError(t, err, c)
		require.Equal(t, shell(t, folder, nil, "git -C origin rev-parse "+c.want), base.Commit+"\n", c)
		copied, err := base.Copy(t.Context(), t.TempDir())
		require.NoError(t, err, c)
		require.Equal(t, "old\nold\nold\n", shell(t, copied, nil, "cat name kept/name removed/nested/name"), c)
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
		"mkdir o; echo old >$BASELINE; '"+root(t)+"/packaging/ci'; cat summary $BASELINE"),
		"compared with old\n\nnew\n")
}

func TestTheSummaryOfTheActionFitsIntoOneStep(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "muster"), []byte(`#!/bin/sh
		report() { echo "## muster: of-$1"; yes "| a row |" | head -n 100000; }
		case "$*" in
		*--against*) mkdir -p .o/against/a; report base >.o/against/a/comparison.md ;;
		report*) report runs ;;
		"compare --write"*) ;;
		compare*) report baseline ;;
		*) echo "$1" ;;
		esac`), 0o777))
	environment := []string{"MUSTER=./muster", "OUT=.o", "BASELINE=b.json", "AGAINST=.", "GITHUB_STEP_SUMMARY=summary"}
	summary := shell(t, folder, environment, "'"+root(t)+"/packaging/ci' >/dev/null; cat summary")
	require.Less(t, len(summary), 1<<20)
	require.Equal(t, []string{"of-base", "of-runs", "of-baseline"},
		regexp.MustCompile(`of-\w+`).FindAllString(summary, -1))
	require.Equal(t, 3, strings.Count(summary, "| a row |\n\n**The rest is left out**"))
}

func TestTheActionUploadsAHiddenFolder(t *testing.T) {
	action, err := os.ReadFile("../action.yml")
	require.NoError(t, err)
	require.Equal(t, strings.Count(string(action), "uses: actions/upload-artifact"),
		strings.Count(string(action), "/**/.*\n        include-hidden-files: true\n"))
}

func TestTheSummaryBeginsWithTheJobsResultAndItsCause(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "muster"), []byte(`#!/bin/sh
		report() { printf '## muster: code %s\n\n### %s\n\n' "$2" "$1"; }
		case "$*" in
		*--against*) mkdir -p o/against/a; report difference $A >o/against/a/comparison.md; exit $A ;;
		simulate*) echo table; exit $S ;;
		report*) report table $S ;;
		"compare --write"*) exit $W ;;
		compare*) report regression $B; exit $B ;;
		esac`), 0o777))
	const fold = "<details><summary>Details</summary>"
	for codes, want := range map[string][]string{
		"A=2 S=0 B=1 W=0": {
			"status 1", "## muster: failed. Against the baseline: code 1", "### regression",
			"### Against the base: code 2", "#### difference",
			"### Scenarios: code 0", fold, "#### table", "</details>",
		},
		"A=0 S=0 B=0 W=0": {
			"status 0", "## muster: passed. Against the base: code 0", "### difference",
			"### Scenarios: code 0", "#### table", "### Against the baseline: code 0", "#### regression",
		},
		"A=0 S=0 B=0 W=2": {
			"status 2",
			"## muster: undecided. Saving the baseline: muster exited with 2; see the job's log for the reason.",
			"### Against the base: code 0", fold, "#### difference", "</details>",
			"### Scenarios: code 0", fold, "#### table", "</details>",
			"### Against the baseline: code 0", fold, "#### regression", "</details>",
		},
	} {
		environment := append(strings.Fields(codes),
			"MUSTER=./muster", "OUT=o", "BASELINE=b.json", "AGAINST=.", "GITHUB_STEP_SUMMARY=summary")
		said := shell(t, folder, environment,
			"set +e; rm -f summary; '"+root(t)+"/packaging/ci' >/dev/null 2>&1; echo status $?; grep . summary")
		require.Equal(t, strings.Join(want, "\n")+"\n", said, codes)
	}
}
