package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/command/serve"
	"muster/internal/engine/exit"
	"muster/internal/engine/gotest"
	"muster/internal/engine/history"
	"muster/model"
	"muster/model/run"
	"muster/sim"
	"muster/sim/trace"
)

func TestCommandsOpenTheRunOfAGoTest(t *testing.T) {
	var traced bytes.Buffer
	world, err := sim.New(sim.Options{Trace: trace.NewCompactWriter(&traced, trace.Normal, 7)})
	require.NoError(t, err)
	n1, err := world.Join("n1")
	require.NoError(t, err)
	require.NoError(t, n1.Crash())
	require.NoError(t, world.Close())
	op := func(number int64, call history.Call, value string) *history.Op {
		at := time.Duration(number) * time.Second
		return &history.Op{
			Client: "c1", Number: number, Node: "n1", Call: call, Key: "a", Value: value, Phase: model.OK,
			From: 2 * number, To: 2*number + 1, Invoked: at, Returned: at + time.Millisecond,
		}
	}
	r := gotest.Result{
		Lasted: 3 * time.Second, Trace: traced.Bytes(), Machines: []run.Machine{{Name: "n1", Role: "node"}},
		Lines: []sim.Line{{Machine: "n1", Text: "ready"}},
		Strikes: []run.Injection{
			{At: 1500 * time.Millisecond, Kind: run.KindCrash, Machines: []string{"n1"}, Bit: true},
		},
		Histories: []*history.History{
			{Check: history.Registers, Ops: []*history.Op{op(1, history.Write, "x"), op(2, history.Read, "")}},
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
	serve.Handler(runs, t.TempDir(), execute).ServeHTTP(served,
		httptest.NewRequest(http.MethodGet, "http://127.0.0.1/runs/one/", nil))
	for _, page := range []string{string(page), served.Body.String()} {
		require.Regexp(t, `(?s)n1 lost power.*have no valid order.*<section id="timeline" data-packed="\w`, page)
		require.NotContains(t, page, `id="untold"`)
	}
	_, stdout, stderr := invoke(t, "trace", folder)
	require.Contains(t, stdout, "loses its power", stderr)

	for _, command := range []string{"replay", "replay --until=1s", "shrink", "check", "fork --at=1s"} {
		code, _, stderr := invoke(t, append(strings.Fields(command), folder)...)
		require.Equal(t, exit.Failed, code, command)
		require.Contains(t, stderr, again, command)
	}
}
