package simtest_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/simtest"
)

func TestMistakesFailOneSeed(t *testing.T) {
	slow.Test(t, "it runs its own binary for each case")
	t.Parallel()
	run := project(t)
	require.Empty(t, run("go test -c -o project.test"))
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer silent.Close()

	// These wait in real time, so they run at once.
	var all, late, parallel string
	var running sync.WaitGroup
	running.Go(func() { late = run("./project.test -test.run TestNeverEnds -test.timeout 8s") })
	running.Go(func() { parallel = run("./project.test -test.run TestParallelSubtest") })
	all = run("./project.test -test.v -test.run TestMistake -test.parallel 32 -muster.seeds 2",
		"GODEBUG=netdns=go", fmt.Sprint("PORT=", silent.Addr().(*net.TCPAddr).Port))
	running.Wait()

	const at = `goroutine \d+ at mistakes_test.go:\d+ `
	for name, want := range map[string]string{
		"body":     `call Body.Close\(\) on every response, such as that to GET http://test/menu at mistakes_test.go:\d+`,
		"send":     at + "sends on a channel from which nothing receives",
		"ticker":   at + "waits for a ticker",
		"sleep":    at + "sleeps, perhaps in a loop",
		"retry":    at + "retries without end",
		"run":      at + "was still running when the test's function returned",
		"panic":    `panic: spilled\n.*project.*\n.*mistakes_test.go:\d+`,
		"cleanup":  "panic: spilled",
		"go":       "panic: spilled",
		"goexit":   at + "has called runtime.Goexit",
		"outer":    at + "has stopped the test through a testing.T from outside the world",
		"nested":   at + "has called simtest.Run inside a world",
		"bubble":   "the world makes and drives its own synctest bubble",
		"parallel": "has called t.Parallel inside a world",
		"blocked":  "the test is blocked: " + at + "has waited in chan receive for 720h",
		"busy":     "the test is blocked: " + at + "has waited in chan receive for 1h",
		"fatal":    `(?s)mistakes_test.go:\d+: spilled.*w.Fatal ends only the goroutine that calls it`,
		"default":  "http.DefaultClient or http.DefaultTransport cannot reach the world's machines",
		"dial":     "net.Dial or another user of the real DNS cannot reach the world's machines",
		"subtest":  at + "is a subtest inside a world",
		"spin":     "goes on computing after the test's function has returned.*\n.*\n.*" + at + "is the cause",
		"mutex":    "waits for a mutex.*\n.*\n.*" + at + "is the cause",
		"io":       "waits for real I/O.*\n.*\n.*" + at + "is the cause",
	} {
		t.Run(name, func(t *testing.T) {
			test := "TestMistake/" + name
			require.Regexp(t, want, logOf(test+"/seed=1", all))
			require.Contains(t, all, "--- FAIL: "+test+"/seed=1 ")
			require.Contains(t, all, "--- PASS: "+test+"/seed=2 ")
			require.Equal(t, "1\n", run("ls testdata/simtest/"+test+" | grep -v rerun"))
		})
	}
	require.Regexp(t, "TestParallelSubtest/seed=1: "+at+"has called t.Parallel inside a world", parallel)
	require.Regexp(t, `(?s)-timeout is about to end this seed.*mistakes_test.go:\d+.*it is saved in`, late)

	for test, want := range map[string]string{
		"TestOuterError":      "none was saved: inside a world, use w in place of t",
		"TestInsideSynctest":  `mistakes_test.go:\d+: simtest.Run was called inside synctest.Test`,
		"TestUsedAfterwards":  at + "has used the World of TestUsedAfterwards/seed=1 after its test: run for 1s",
		"TestGoroutinePanics": `goroutine \d+ \[running.*test: "TestGoroutinePanics/seed=1"`,
	} {
		output := run("./project.test -test.run " + test)
		require.Regexp(t, want, output)
		require.Equal(t, test == "TestGoroutinePanics", strings.Contains(output, "panic"), output)
	}
}

// logOf returns what one test has logged in the output of go test -v.
func logOf(test, output string) string {
	var log strings.Builder
	heading, current := regexp.MustCompile(`^=== \w+ +(\S+)`), ""
	for line := range strings.Lines(output) {
		if found := heading.FindStringSubmatch(line); found != nil {
			current = found[1]
		} else if current == test {
			log.WriteString(line)
		}
	}
	return log.String()
}

func TestClosingAfterTheTestIsHarmless(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		l, err := w.Listen("tcp", ":80")
		require.NoError(w, err)
		go http.Serve(l, http.NotFoundHandler())
		c, err := w.Dial("tcp", "test:80")
		require.NoError(w, err)
		client := w.HTTP()
		request, err := http.NewRequestWithContext(w.Context(), "GET", "http://test/", nil)
		require.NoError(w, err)
		response, err := client.Do(request)
		require.NoError(w, err)
		t.Cleanup(func() { // runs outside the bubble
			require.NoError(t, c.Close())
			require.NoError(t, response.Body.Close())
			require.ErrorIs(t, l.Close(), net.ErrClosed)
			client.CloseIdleConnections()
			_, err := client.Get("http://test/")
			require.ErrorContains(t, err, "work only until their test's function returns")
		})
	})
}

func TestWaitingForTimersIsNoMistake(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Go(func() { <-w.Context().Done() })
		ctx, cancel := context.WithTimeout(w.Context(), 48*time.Hour)
		defer cancel()
		<-ctx.Done()
		time.Sleep(365 * 24 * time.Hour)
		require.Equal(w, 367*24*time.Hour, w.Now())
	})
}

func TestSkippingASeed(t *testing.T) {
	cleaned := false
	simtest.Run(t, func(w *simtest.World) {
		if w.Seed() == 1 {
			w.Cleanup(func() { cleaned = w.Skipped() })
			w.Skip("this test passes if the seed is skipped")
			w.Error("Skip has returned")
		}
	})
	require.True(t, cleaned)
}
