// Package packaging holds the scripts that install and distribute muster, and tests that use the results.
package packaging

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// shell runs a command in a folder, with additional environment variables, and requires it to succeed.
func shell(t *testing.T, folder string, environment []string, command string) string {
	t.Helper()
	began := time.Now()
	c := exec.Command("bash", "-euo", "pipefail", "-c", command)
	c.Dir = folder
	c.Env = append(os.Environ(), environment...)
	out, err := c.CombinedOutput()
	worked := c.ProcessState.UserTime() + c.ProcessState.SystemTime()
	t.Logf("%s\n(%.1f s, %.1f s of CPU time)\n%s", command, time.Since(began).Seconds(), worked.Seconds(), out)
	require.NoError(t, err)
	return string(out)
}

// root is the top of the source tree.
func root(t *testing.T) string {
	t.Helper()
	path, err := filepath.Abs("..")
	require.NoError(t, err)
	return path
}

// runOwnProgram simulates a program of another module.
func runOwnProgram(t *testing.T, muster string, environment []string) {
	project := t.TempDir()
	source := "package main\n\nfunc main() { println(\"hello\") }\n"
	require.NoError(t, os.WriteFile(filepath.Join(project, "go.mod"), []byte("module example.com/hello\n"), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(project, "main.go"), []byte(source), 0o644))
	require.Contains(t, shell(t, project, environment, muster+" run . --for 1s"), "n1  hello")
}

// short is as calm, in less than the minute that calm takes in real time. Like calm on real processes, it does not
// expect steady, which a host violates by stalling for a few seconds.
const short = `scenarios --json calm | sed 's/"calm"/"short"/; /no-ghost/d; /"probe/d; /"expiry"/d; /"push/d; ` +
	`/"steady"/d; ` +
	`s/"warm_up_ns": 8/"warm_up_ns": 4/; s/"stop_ns": 38/"stop_ns": 16/; s/"lasts_ns": 57/"lasts_ns": 24/' >short.json`

// useEverything runs the commands that need only muster's own programs, in an empty folder.
func useEverything(t *testing.T, muster string, environment []string) {
	folder := t.TempDir()
	do := func(arguments string) string { return shell(t, folder, environment, muster+" "+arguments) }
	require.NotContains(t, do("--version"), "unknown")
	do(short)
	require.Contains(t, do("simulate short.json --seed 7"), ": passed")
	do("replay runs/short-seed7")
	require.Contains(t, do("sweep short.json --seed 7 --seeds 1"), "1 run, every verdict as expected")
	do("fork runs/short-seed7 --at 2s")
	require.Contains(t, do("conformance --only v1-instance/register-defaults"), "1 (100.0 %)")
	require.Contains(t, do("live short.json"), ": passed")
}

// TestInstallations runs its cases in turn, because both build in the checkout.
func TestInstallations(t *testing.T) {
	slow.Test(t, "it builds and installs muster")
	t.Parallel()
	t.Run("make install", testInstalled)
	t.Run("make dist", testPacked)
}

// testInstalled uses muster as make install leaves it, on a computer without Go.
func testInstalled(t *testing.T) {
	prefix := filepath.Join(t.TempDir(), "usr")
	shell(t, root(t), nil, "make install PREFIX="+prefix)
	require.Empty(t, shell(t, prefix, nil, "find . -type f ! -perm -004 -o -type d ! -perm -005"),
		"root installs for all users")
	requireLicences(t, prefix)
	// A go command that always fails stands for none.
	none := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(none, "go"), []byte("#!/bin/sh\nexit 1\n"), 0o755))
	environment := []string{
		"PATH=" + none + ":/usr/bin:/bin:/usr/sbin:/sbin", "HOME=" + t.TempDir(), "XDG_CACHE_HOME=", "GOFLAGS=",
	}
	useEverything(t, filepath.Join(prefix, "bin", "muster"), environment)
	followRecipe(t, filepath.Join(prefix, "bin", "muster"), environment)
	runOwnProgram(t, filepath.Join(prefix, "bin", "muster"), []string{"GOFLAGS="})
	said := shell(t, t.TempDir(), []string{"GOFLAGS="}, "cp -R '"+root(t)+"/cmd/muster/testdata/phonebook/.' . && "+
		prefix+"/bin/muster simulate calm --system system.yaml")
	require.Contains(t, said, ": passed")
	runSuite(t, prefix, environment)
}

// runSuite runs simtest.Catalog in another module. Without a go command, only the installation can supply its programs.
func runSuite(t *testing.T, prefix string, withoutGo []string) {
	project := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(project, "suite_test.go"), []byte(`package suite

import (
	"testing"

	"muster/simtest"
)

func TestSuite(t *testing.T) { simtest.Catalog(t, "", "calm") }
`), 0o644))
	shell(t, project, []string{"ROOT=" + root(t)},
		`cp "$ROOT"/examples/echo/go.{mod,sum} . && go mod edit -replace "muster=$ROOT" && go test -c -o suite`)
	said := shell(t, project, withoutGo, "PATH='"+prefix+"/bin':$PATH ./suite -test.v")
	require.Regexp(t, `calm seed 1: passed(?s:.*)report +\S+/report.html`, said)
}

// requireLicences checks that an installation contains its licence files.
func requireLicences(t *testing.T, prefix string) {
	t.Helper()
	for _, text := range []string{"LICENSE", "NOTICE", "licenses.txt"} {
		require.FileExists(t, filepath.Join(prefix, "lib", "muster", text))
	}
}

// testPacked unpacks an archive into a folder and uses it from there as a container does, in which there is nothing
// else.
func testPacked(t *testing.T) {
	if exec.Command("unshare", "--mount", "chroot", "/", "true").Run() != nil {
		t.Skip("SKIPPED: run this as root on Linux, with the rights to mount and to change the root folder")
	}
	shell(t, root(t), []string{"GZIP=--fast"}, "make dist VERSION=test PLATFORMS=linux-"+runtime.GOARCH)
	container := t.TempDir()
	archive := root(t) + "/build/dist/muster-test-linux-" + runtime.GOARCH + ".tar.gz"
	shell(t, container, nil, "mkdir work tmp && tar xzf '"+archive+"' && mv muster-test-* usr")
	requireLicences(t, filepath.Join(container, "usr"))
	said := shell(t, container, nil, "unshare --mount bash -c 'mkdir proc && mount --bind /proc proc && "+
		"env -i HOME=/work PATH=/usr/bin:/usr/sbin chroot . "+
		"/usr/bin/muster simulate leader-isolated --seed 7 --out /work/runs'")
	require.Contains(t, said, ": passed")
	// wazero takes minutes to compile a guest, so all its code in the cache must come from the archive. muster's own
	// engine translates functions as they run.
	require.Empty(t, shell(t, container, nil, `mkdir -p work/.cache/muster/wazero && cd work/.cache/muster/wazero
		packed=$OLDPWD/usr/lib/muster/build/guests/compiled
		find . -type f ! -path './translated/*' ! -exec test -f "$packed/{}" ';' -print`))
}

// followRecipe runs the manual's lines for CI with a node that fails. The steps after the failure must still run.
func followRecipe(t *testing.T, muster string, environment []string) {
	page, err := os.ReadFile("../docs/ci.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "## By hand")
	recipe := strings.NewReplacer("muster ", muster+" ",
		"leader-killed split --seeds 8", "calm --defect distro/skipSync").Replace(strings.Split(section, "```")[1])
	said := shell(t, t.TempDir(), append(environment, "GITHUB_STEP_SUMMARY=summary", "RECIPE="+recipe),
		muster+" simulate calm --out before && "+muster+" compare --write baseline.json before\n"+
			`bash -ec "$RECIPE" >/dev/null || echo "status $?"; cat summary`)
	require.Regexp(t, `(?s)status 1\n.*❌.*baseline`, said)
}

// TestToolOfAnotherModule gets muster from a git server, as a tool of another module: with a replace directive, and
// after make module has given it a public path. Each version compiles from scratch, so only the second is built.
func TestToolOfAnotherModule(t *testing.T) {
	slow.Test(t, "it builds and installs muster")
	t.Parallel()
	const public = "github.com/example/muster"
	server := t.TempDir()
	published := filepath.Join(server, "muster")
	environment := []string{
		// These only make builds faster.
		"GOFLAGS='-gcflags=all=-dwarf=false -l' -ldflags=-w '-toolexec=env GOGC=off GOMEMLIMIT=512MiB GOMAXPROCS=1'",
		"GOPRIVATE=github.com/example", "HOME=" + t.TempDir(), "XDG_CACHE_HOME=",
		goSetting(t, "GOMODCACHE"), goSetting(t, "GOCACHE"), goSetting(t, "GOENV"),
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://" + server + "/.insteadOf",
		"GIT_CONFIG_VALUE_0=https://github.com/example/",
	}
	shell(t, server, nil, "git clone -q '"+root(t)+"' muster && git -C muster checkout -q -B main")
	followInstallation(t, environment)

	shell(t, published, environment, "make module MODULE="+public)
	require.Equal(t, public+"\n", shell(t, published, environment, "go list -m"))
	require.NotRegexp(t, "(?m)^muster", shell(t, published, environment,
		"go list -deps -test ./... | cut -d/ -f1 | sort -u"))
	// The tests of the rules compile none of the packages.
	shell(t, published, environment, "cd tools/repo && go test -short -vet=off")
	shell(t, published, environment, "go -C examples/echo list -mod=mod -deps -test . >/dev/null")
	// With a fixed date, the same sources give the same version, whose packages the go command may have cached.
	shell(t, published, environment, `date=$(git log -1 --format=%cI)
		GIT_AUTHOR_DATE=$date GIT_COMMITTER_DATE=$date git -c user.name=a -c user.email=a@b commit -qam rename`)

	project := t.TempDir()
	shell(t, project, environment, "go mod init example.com/shop && go get -tool "+public+"/cmd/muster@main")
	muster := strings.TrimSpace(shell(t, project, environment, "go tool -n muster"))
	useEverything(t, muster, environment)
	runOwnProgram(t, muster, environment)
}

// followInstallation runs the manual's lines for another module, up to the build. A module that depends on that one
// must still load.
func followInstallation(t *testing.T, environment []string) {
	page, err := os.ReadFile("../docs/install.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "## From another module")
	recipe := strings.NewReplacer("OWNER", "example", "go install", "go list -deps").
		Replace(strings.Split(section, "```")[1])
	shop := t.TempDir()
	said := shell(t, shop, environment, "go mod init example.com/shop"+recipe)
	require.Contains(t, said, "muster/cmd/muster\n")
	shell(t, t.TempDir(), environment, `go mod init example.com/customer
		go mod edit -require example.com/shop@v0.0.0 -replace 'example.com/shop=`+shop+`'
		go list -mod=mod -m all`)
}

// goSetting returns NAME=value of a setting of the go command that another HOME would change.
func goSetting(t *testing.T, name string) string {
	t.Helper()
	return name + "=" + strings.TrimSpace(shell(t, root(t), nil, "go env "+name))
}

// TestOthersCI runs the action's script in a checkout of somebody else's, with a scenario that there is, and one that
// there is not.
func TestOthersCI(t *testing.T) {
	slow.Test(t, "it builds and installs muster")
	t.Parallel()
	project := t.TempDir()
	summary := filepath.Join(project, "summary.md")
	known := filepath.Join(root(t), "tools", "soak", "testdata", "known", "known.yaml")
	for _, c := range []struct {
		scenarios, known, want string
		code                   int
	}{
		{"calm", known, "known failures that matched nothing: ", 0},
		{"calm", "", "| ✅ | calm, seed 1<br>`calm-seed1/report.html` |", 0},
		{"calm\nnonsense", "", "Nothing could be run", 2},
	} {
		command := exec.Command("bash", "-e", filepath.Join(root(t), "packaging", "ci"))
		command.Dir = project
		command.Env = append(os.Environ(), "SCENARIOS="+c.scenarios, "KNOWN="+c.known, "GITHUB_STEP_SUMMARY="+summary)
		said, _ := command.CombinedOutput()
		require.Equal(t, c.code, command.ProcessState.ExitCode(), "%s", said)
		written, err := os.ReadFile(summary)
		require.NoError(t, err)
		require.Contains(t, string(written), c.want)
	}
	require.FileExists(t, filepath.Join(project, "muster-runs", "junit.xml"))
}
