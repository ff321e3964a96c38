package stored

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
	"muster/reports"
)

// askSite sends a handler a GET, or a POST if there is a form. headers alternates names and values.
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

// bareRuns returns a folder with one empty run.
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
	site := Handler("", string(runs), t.TempDir(), func(_ context.Context, arguments []string, _, _ io.Writer) int {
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
		{page, "", []string{"Host", "localhost.example.test"}, 403, "must be 127.0.0.1 or localhost"},
		{page, "", []string{"Origin", "http://example.test"}, 403, "only this server's own pages"},
		{page, world, []string{"Origin", "http://127.0.0.1:8"}, 403, "only this server's own pages"},
		{page, world, []string{"Origin", "null"}, 403, "only this server's own pages"},
		{page, world, []string{"Sec-Fetch-Site", "cross-site"}, 403, "cross-origin"},
		{page + "?" + world, "", nil, 200, "Timeline"},
		{page, "action=prune&at=1s", nil, 400, "choose fork, trace, world, messages, stacks"},
		{page, "action=world&at=soon", nil, 400, "the time must be a duration"},
		{page, "action=fork&at=1s&seed=-1", nil, 400, "the seed must be a whole number"},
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

// A sweep is shown by its own page, whether or not it kept runs.
func TestServeShowsASweep(t *testing.T) {
	interrupted, interrupt := context.WithCancel(t.Context())
	interrupt()
	for _, out := range []string{t.TempDir(), string(bareRuns(t))} {
		require.NoError(t, (&reports.Sweep{Planned: 9}).Write(out, "", nil))
		require.NoError(t, Server{Folder: out, Stdout: io.Discard}.Run(interrupted))
		for _, path := range []string{"/runs/", "/runs/index.html"} {
			answer := askSite(Handler("", out, t.TempDir(), nil), path, "")
			require.Contains(t, answer.Body.String(), "Stopped after 0 of 9 runs.")
			require.Contains(t, answer.Header().Get("Content-Security-Policy"), "sandbox")
		}
	}
}

// A run from somebody else cannot show the user's files as its logs.
func TestServeFollowsNoLinkInARun(t *testing.T) {
	runs := bareRuns(t)
	require.NoError(t, runs.WriteFile("../outside.jsonl", []byte(`{"text": "private"}`)))
	require.NoError(t, os.Symlink(runs.Path("../outside.jsonl"), runs.Path("one", run.ClocksFile)))
	answer := askSite(Handler("", string(runs), t.TempDir(), nil), "/runs/one/report.html", "")
	require.Equal(t, http.StatusUnprocessableEntity, answer.Code)
	require.Contains(t, answer.Body.String(), "clocks.jsonl is a link")
}

// Other users of the computer can connect, but do not know the root.
func TestServeNeedsItsRoot(t *testing.T) {
	site := Handler("/root7", string(bareRuns(t)), t.TempDir(), nil)
	for _, path := range []string{"/", "/runs/", "/runs/one/run.json", "/root8/runs/", "//runs/", "/x/../runs/"} {
		for _, form := range []string{"", "action=world&at=1s"} {
			answer := askSite(site, path, form)
			require.Equal(t, http.StatusForbidden, answer.Code, path)
			require.NotContains(t, answer.Body.String(), "root7")
		}
	}
	require.Equal(t, "/root7/runs/", askSite(site, "/root7/", "").Header().Get("Location"))
	require.Contains(t, askSite(site, "/root7/runs/one/", "").Body.String(), `<a href="?all">All runs`)
	require.Equal(t, "/root7/runs/", askSite(site, "/root7/runs/one/?all", "").Header().Get("Location"))
}
