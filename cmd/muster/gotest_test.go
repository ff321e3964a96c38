package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/consistency"
	"muster/checker/exit"
	"muster/cmd/muster/stored"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

func TestCommandsOpenTheRunOfAGoTest(t *testing.T) {
	var traced bytes.Buffer
	world, err := sim.New(sim.Options{Trace: trace.NewCompactWriter(&traced, trace.Normal, 7)})
	require.NoError(t, err)
	n1, err := world.Join("n1")
	require.NoError(t, err)
	require.NoError(t, n1.Crash())
	require.NoError(t, world.Close())
	op := func(number int64, call consistency.Call, value string) *consistency.Op {
		at := time.Duration(number) * time.Second
		return &consistency.Op{
			Client: "c1", Number: number, Node: "n1", Call: call, Key: "a", Value: value, Phase: model.OK,
			From: 2 * number, To: 2*number + 1, Invoked: at, Returned: at + time.Millisecond,
		}
	}
	r := simtestcore.Result{
		Lasted: 3 * time.Second, Trace: traced.Bytes(), Machines: []run.Machine{{Name: "n1", Role: "node"}},
		Lines: []sim.Line{{Machine: "n1", Text: "ready"}},
		Injections: []run.Injection{
			{At: 1500 * time.Millisecond, Kind: run.KindCrash, Machines: []string{"n1"}, HadEffect: true},
		},
		Histories: []*consistency.History{
			{Check: consistency.Registers, Ops: []*consistency.Op{op(1, consistency.Write, "x"),
				op(2, consistency.Read, "")}},
		},
	}
	r.Verdicts = r.Judge(t.Context())
	const again = "go test shop -run '^TestShop$/^seed=7$'"
	runs := t.TempDir()
	folder := filepath.Join(runs, "one")
	require.NoError(t, r.WriteFolder(run.Folder(folder), "TestShop", again))

	code, _, stderr := invoke(t, "report", folder)
	require.Equal(t, exit.OK, code, stderr)
	page, err := os.ReadFile(filepath.Join(folder, run.ReportFile))
	require.NoError(t, err)
	served := httptest.NewRecorder()
	stored.Handler("", runs, t.TempDir(), execute).ServeHTTP(served,
		httptest.NewRequest(http.MethodGet, "http://127.0.0.1/runs/one/", nil))
	for _, page := range []string{string(page), served.Body.String()} {
		require.Regexp(t, `(?s)n1 lost power.*have no valid order.*<section id="timeline" data-packed="\w`, page)
		require.NotContains(t, page, `id="untold"`)
	}
	_, stdout, stderr := invoke(t, "trace", folder)
	require.Contains(t, stdout, "loses its power", stderr)

	// Like the folders of older builds, this one does not say where its test is.
	for _, command := range []string{"replay", "replay --until=1s", "shrink", "check", "fork --at=1s"} {
		code, _, stderr := invoke(t, append(strings.Fields(command), folder)...)
		require.Equal(t, exit.Failed, code, command)
		require.Contains(t, stderr, again, command)
	}
}

func TestTheRunOfAGoTestCanBeInspected(t *testing.T) {
	slow.Test(t, "it builds a Go test twice")
	out := t.TempDir()
	log, _ := exec.Command("go", "test", "-vet=off", "-artifacts", "-outputdir", out, "./testdata/failing").
		CombinedOutput()
	require.Regexp(t, `— crash n1\n +1s — on n1, /log vanished \(4 bytes\)`, string(log))
	folder := strings.Trim(string(regexp.MustCompile(`muster explain (.*)`).FindSubmatch(log)[1]), "'")

	expect := func(wantCode int, want string, command ...string) {
		t.Helper()
		code, stdout, stderr := invoke(t, append(command, folder)...)
		require.Equal(t, wantCode, code, stderr)
		require.Regexp(t, want, stdout+stderr)
	}
	expect(exit.OK, "the same run, bit for bit", "replay")
	expect(exit.OK, `(?s)writes 4 bytes.*/log vanished`, "replay", "--from=0s", "--kind=disk")
	expect(exit.OK, `(?s)n1 +\S+ +crashed +1 +00:00:01.500.*Active faults\n  crash n1`, "replay", "--until=1.5s")
	expect(exit.OK, `n1: goroutine \d+ and 2 more \[sleep, [45]\d\dms\]:\nmain.wait`,
		"replay", "--until=0.5s", "--stacks=n1")
	expect(exit.Failed, `muster: n1 runs no program at 1.5s`, "replay", "--until=1.5s", "--stacks=n1")
	expect(exit.Failed, `muster: n1 does not listen on TCP port 80`, "replay", "--until=0.5s", "--request=n1:80/")
	expect(exit.OK, `s +n1 +files/main.go:14  name="/log"  err != nil=true\n.*the same run, bit for bit`,
		"replay", "--print=files/main.go:14: name, err != nil")
	expect(exit.Failed, `muster: the expressions must.*\n  main.go:14: undefined: x\n$`,
		"replay", "--print=files/main.go:14: x")
	expect(exit.Failed, `no program of the run is built from none.go`, "replay", "--print=none.go:1: x")
	expect(exit.OK, `(?s)c1 +> test .*GET /tea.*404 [^\n]*answers the request of [^\n]*GET /tea`, "trace", "--messages")
	expect(exit.Failed, "the run has no instances", "trace", "--instance=10.1.0.1:8080")
	expect(exit.Failed, "must be a new or empty folder", "replay", "--out", out)
	expect(exit.OK, `(?s)What experiments show.*clean seeds of the test.*report.html`, "explain")
	page, err := os.ReadFile(run.Folder(folder).Path(run.ReportFile))
	require.NoError(t, err)
	require.Regexp(t, `(?s)n1 lost power at 1.0.s and stayed down.*on n1, /log vanished \(4 bytes\)`, string(page))
	t.Setenv("CHANGED", "2")
	expect(exit.Failed, "the test does not reproduce", "replay", "--until=1s")
	t.Chdir(out)
	expect(exit.Failed, "run muster in that test's module", "replay")
	for _, name := range []string{"-x", "./shop", "/shop", "muster/...", "muster/../shop", ""} {
		require.NoError(t, simtestcore.Origin{Package: name}.Write(run.Folder(folder)))
		expect(exit.Failed, "package must be an import path", "replay")
	}
}
