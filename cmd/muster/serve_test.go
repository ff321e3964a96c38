package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/reports"
)

// askSite hands a site a GET, or a POST if there is a form. Headers are names and values by turns.
func askSite(site http.Handler, path, form string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodGet, "http://127.0.0.1:7"+path, strings.NewReader(form))
	if form != "" {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for ; len(headers) > 0; headers = headers[2:] {
		if r.Header.Set(headers[0], headers[1]); headers[0] == "Host" {
			r.Host = headers[1]
		}
	}
	answer := httptest.NewRecorder()
	site.ServeHTTP(answer, r)
	return answer
}

// bareRuns returns a folder with one run that has nothing to show.
func bareRuns(t *testing.T) run.Folder {
	runs := run.Folder(filepath.Join(t.TempDir(), "runs"))
	one := run.Folder(runs.Path("one"))
	require.NoError(t, one.WriteJSON(run.RunFile, run.Run{Format: run.Format, Scenario: "bare"}))
	require.NoError(t, one.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
	return runs
}

func TestServeRefuses(t *testing.T) {
	runs := bareRuns(t)
	require.NoError(t, runs.WriteFile("../outside.txt", []byte("private")))
	require.NoError(t, runs.WriteFile("notes.txt", []byte("private")))
	require.NoError(t, os.Symlink(runs.Path("../outside.txt"), runs.Path("one/link.txt")))
	site := newSite(string(runs), t.TempDir(), func(_ context.Context, arguments []string, _, _ io.Writer) int {
		t.Errorf("ran %v", arguments)
		return exit.Failed
	})
	const page, world = "/runs/one/report.html", "action=world&at=1s"
	for _, c := range []struct {
		path, form string
		headers    []string
		status     int
		says       string
	}{
		{page, "", []string{"Host", "localhost:9000"}, 200, "Timeline"},
		{page, "", []string{"Host", "localhost.example.test"}, 403, "want 127.0.0.1 or localhost"},
		{page, "", []string{"Origin", "http://example.test"}, 403, "want a page of this server"},
		{page, world, []string{"Origin", "http://127.0.0.1:8"}, 403, "want a page of this server"},
		{page, world, []string{"Origin", "null"}, 403, "want a page of this server"},
		{page, world, []string{"Sec-Fetch-Site", "cross-site"}, 403, "cross-origin"},
		{page + "?" + world, "", nil, 200, "Timeline"},
		{page, "action=prune&at=1s", nil, 400, "want fork, trace, world or messages"},
		{page, "action=world&at=soon", nil, 400, "want a duration"},
		{page, "action=fork&at=1s&seed=-1", nil, 400, "want a whole number"},
		{"/runs/", world, nil, 404, ""},
		{"/runs/notes.txt", "", nil, 404, ""},
		{"/runs/one/%2e%2e/%2e%2e/outside.txt", "", nil, 404, ""},
		{"/runs/one/link.txt", "", nil, 500, ""},
	} {
		answer := askSite(site, c.path, c.form, c.headers...)
		require.Equal(t, c.status, answer.Code, "%+v", c)
		require.Contains(t, answer.Body.String(), c.says)
		require.NotContains(t, answer.Body.String(), "private")
	}
	require.Contains(t, askSite(site, "/runs/one/run.json", "").Header().Get("Content-Security-Policy"), "sandbox")
}

func TestServeListensOnLoopbackUntilInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	printed, stdout := io.Pipe()
	arguments, ended := []string{"serve", string(bareRuns(t))}, make(chan int, 1)
	go func() { ended <- execute(ctx, arguments, stdout, stdout) }()
	line, err := bufio.NewReader(printed).ReadString('\n')
	require.NoError(t, err)
	answer, err := http.Get(regexp.MustCompile(`http://127\.0\.0\.1:\d+/`).FindString(line))
	require.NoError(t, err, line)
	defer answer.Body.Close()
	index, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	require.Contains(t, string(index), `href="one/report.html"`)
	interrupt()
	require.Equal(t, exit.OK, <-ended)
}

// TestServeShowsASweep by its own page, whether or not it kept runs.
func TestServeShowsASweep(t *testing.T) {
	interrupted, interrupt := context.WithCancel(t.Context())
	interrupt()
	for _, out := range []string{t.TempDir(), string(bareRuns(t))} {
		require.NoError(t, (&reports.Sweep{Planned: 9}).Write(t.Context(), out, "", nil))
		require.Equal(t, exit.OK, execute(interrupted, []string{"serve", out}, io.Discard, io.Discard))
		for _, path := range []string{"/runs/", "/runs/index.html"} {
			answer := askSite(newSite(out, t.TempDir(), nil), path, "")
			require.Contains(t, answer.Body.String(), "Stopped after 0 of 9 runs.")
			require.Contains(t, answer.Header().Get("Content-Security-Policy"), "sandbox")
		}
	}
}

func TestServeRunsAgain(t *testing.T) {
	folder, futures := brief(t, false), t.TempDir()
	site := newSite(string(folder), futures, execute)
	press := func(page, form string) (answer rerunAnswer) {
		body := askSite(site, page, form, "Origin", "http://127.0.0.1:7").Body
		require.NoError(t, json.Unmarshal(body.Bytes(), &answer), body.String())
		return answer
	}
	require.Contains(t, press("/runs/", "action=world&at=3.5s").Output, "crash n2, since 3s")
	require.Regexp(t, `2\.\d+s +n3 +sends`, press("/runs/", "action=trace&at=2.5s&machine=n3").Output)
	late := press("/runs/", "action=fork&at=7s&seed=9")
	require.True(t, late.Failed)
	require.Empty(t, late.Page)
	require.Contains(t, late.Output, "before 6s, the run's end")

	page := press("/runs/", "action=fork&at=2.5s&seed=9").Page
	require.Contains(t, askSite(site, page, "").Body.String(), "brief, seed 9")
	future := run.Folder(filepath.Join(futures, "at-2.5s", "brief-seed5-seed9"))
	_, compared, stderr := invoke(t, "compare", string(folder), string(future))
	require.Contains(t, compared, "| seed | 5 | 5→9 |", stderr)
	require.Regexp(t, `\*\*[2-5]\.\d+ s\*\*, the trace`, compared)

	decoded := press(page, "action=messages&at=3s")
	require.False(t, decoded.Failed, decoded.Output)
	r, err := future.ReadRun()
	require.NoError(t, err)
	kept, err := future.ReadMessages(r)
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
		"every byte is understood, on both sides of the fork")

	r.TraceHash = "another"
	require.NoError(t, future.WriteJSON(run.RunFile, r))
	require.Contains(t, press(page, "action=messages&at=3s").Output, "this build makes another run of the seed")
	kept, err = future.ReadMessages(r)
	require.NoError(t, err)
	require.Empty(t, kept.Messages, "those of the run before are not shown")
}
