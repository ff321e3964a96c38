package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/cmd/muster/stored"
	"muster/model/run"
	"muster/model/testing/slow"
)

// bareRuns returns a folder with one empty run.
func bareRuns(t *testing.T) run.Folder {
	runs := run.Folder(filepath.Join(t.TempDir(), "runs"))
	one := run.Folder(runs.Path("one"))
	require.NoError(t, one.WriteJSON(run.RunFile, run.Run{Format: run.Format, Scenario: "bare"}))
	require.NoError(t, one.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
	return runs
}

func TestServeListensOnLoopbackUntilInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	printed, stdout := io.Pipe()
	arguments, ended := []string{"serve", string(bareRuns(t))}, make(chan int, 1)
	go func() { ended <- execute(ctx, arguments, stdout, stdout) }()
	line, err := bufio.NewReader(printed).ReadString('\n')
	require.NoError(t, err)
	answer, err := http.Get(regexp.MustCompile(`http://127\.0\.0\.1:\d+/\w{26}/`).FindString(line))
	require.NoError(t, err, line)
	defer answer.Body.Close()
	index, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	require.Contains(t, string(index), `href="one/report.html"`)
	interrupt()
	require.Equal(t, exit.OK, <-ended)
}

func TestServeRunsCommands(t *testing.T) {
	slow.Test(t, "it replays and forks a run")
	t.Parallel()
	folder, forks := brief(t), t.TempDir()
	site := stored.Handler("", string(folder), forks, execute)
	press := func(page, form string) (answer stored.Result) {
		request := httptest.NewRequest(http.MethodPost, "http://127.0.0.1:7"+page, strings.NewReader(form))
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		request.Header.Set("Origin", "http://127.0.0.1:7")
		response := httptest.NewRecorder()
		site.ServeHTTP(response, request)
		lines := strings.Split(strings.TrimSpace(response.Body.String()), "\n")
		require.NoError(t, json.Unmarshal([]byte(lines[len(lines)-1]), &answer), response.Body.String())
		return answer
	}
	require.Contains(t, press("/runs/", "action=world&at=3.5s").Output, "crash n2, since 3s")
	require.Regexp(t, `2\.\d+s +n3 +sends`, press("/runs/", "action=trace&at=2.5s&machine=n3").Output)
	late := press("/runs/", "action=fork&at=7s&seed=9")
	require.True(t, late.Failed)
	require.Empty(t, late.Page)
	require.Contains(t, late.Output, "--at must be after 0 and before 6s")

	page := press("/runs/", "action=fork&at=2.5s&seed=9").Page
	require.HTTPBodyContains(t, site.ServeHTTP, http.MethodGet, "http://127.0.0.1:7"+page, nil, "brief, seed 9")
	fork := run.Folder(filepath.Join(forks, "at-2.5s", "brief-seed5-seed9"))
	_, compared, stderr := invoke(t, "compare", string(folder), string(fork))
	require.Contains(t, compared, "| seed | 5 | 5→9 |", stderr)
	require.Regexp(t, `The traces differ, at [2-5]\.\d+ s`, compared)

	decoded := press(page, "action=messages&at=3s")
	require.False(t, decoded.Failed, decoded.Output)
	r, err := fork.ReadRun()
	require.NoError(t, err)
	kept, err := fork.ReadMessages(r)
	require.NoError(t, err)
	protocols, lost := map[string]bool{}, 0
	for _, m := range kept.Messages {
		protocols[m.Protocol] = true
		if m.To == "n2" && m.Sent > 3*time.Second {
			require.Zero(t, m.Arrived, "n2 has crashed: %+v", m)
			lost++
		} else if m.Sent < time.Second {
			require.Greater(t, m.Arrived, m.Sent, "%+v", m)
		}
	}
	require.Positive(t, lost)
	require.Equal(t, map[string]bool{"Raft": true, "Distro": true, "gRPC": true, "HTTP": true}, protocols,
		"every message is decoded, before and after the fork")

	r.TraceHash = "another"
	require.NoError(t, fork.Seal(&r))
	require.Contains(t, press(page, "action=messages&at=3s").Output, "this build does not reproduce the run")
	kept, err = fork.ReadMessages(r)
	require.NoError(t, err)
	require.Empty(t, kept.Messages, "messages of the earlier trace are not shown")
}
