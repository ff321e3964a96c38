package reports

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
)

func TestTimelineInABrowser(t *testing.T) {
	folder := droppedInstance(t)
	require.NoError(t, WriteRun(t.Context(), folder))
	address := "file://" + folder.Path(run.ReportFile)
	requests, complaints := inBrowser(t, address, func(ctx context.Context) {
		await(t, ctx, "#timeline-details div")
		v := visitor{t, ctx}
		v.sees("details", "no-loss is violated by orders 10.1.0.7:80")
		v.sees("details", "silent")
		v.sees("details", "beat")
		v.sees("lists", "≠ 10.1.0.7:80 v=<b>1</b> not listed not listed")

		// By keyboard, from the violation back to the message behind it.
		v.run(`document.getElementById("timeline-link").focus()`)
		v.press(kb.Tab + kb.ArrowLeft)
		v.sees("said", "20.000 s: n2 no longer lists orders 10.1.0.7:80")
		v.sees("details", "Removed by No client's write in this page explains it.")
		v.sees("details", "The last message to n2 about it 19.500 s n3 → n2 Distro 1 removed")
		v.sees("details", "Active faults 10.000 s isolate n1 (leader)")
		v.follow("1 removed")
		v.sees("details", `{ "revision": 12 }`)
		v.follow("Back")
		v.press(kb.Enter + kb.ArrowDown + kb.Enter)
		v.sees("details", "No answer of n3 reflects this write.")
		v.press(kb.Escape + "/")
		v.set("search", "") // chromedp types a character even if the page has taken its key
		v.press("c2 tea" + kb.Enter)
		v.sees("count", "2 found")
		v.sees("details", "First seen 51.000 s any node lists store k (tea, revision 4)")

		v.set("search", "")
		v.set("call", "observe")
		v.sees("count", "132 found")
		v.set("node", "n2")
		v.sees("count", "44 found")
		v.set("service", "store")
		v.sees("details", "Nothing matches.")
		for _, filter := range []string{"call", "node", "service"} {
			v.set(filter, "")
		}
		v.set("at", "12.5")
		v.sees("lists", "orders 500 ms ago 500 ms ago 500 ms ago no answer yet")
		v.sees("lists", "≠ 10.1.0.7:80 v=<b>1</b> v=<b>1</b> not listed")

		// Zoomed in on that moment, the first fault fills the first lane.
		v.run(`document.getElementById("timeline-chart").focus()`)
		v.press("++++" + kb.PageUp)
		v.follow("Copy link")
		require.Equal(t, "#timeline?at=12.5&from=11.71875&to=15.46875", v.run("location.hash"))
		corner := evaluate[[]float64](t, ctx, `timeline.scrollIntoView();
			(({right, top}) => [right, top])(document.querySelector("canvas").getBoundingClientRect())`)
		require.NoError(t, chromedp.Do(ctx, chromedp.MouseClickXY(corner[0]-50, corner[1]+34)))
		v.sees("details", "isolate n1 (leader) 10.000000 s, for 20.0 s")

		_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}},
		})
		require.NoError(t, err)
		v.follow("in the timeline")
		v.sees("details", "n2 lacks it")
		require.Equal(t, "20,24,29,255",
			v.run(`document.querySelector("canvas").getContext("2d").getImageData(1, 1, 1, 1).data`))
	})
	require.Equal(t, []string{address}, requests)
	require.Empty(t, complaints)
}

// busyStory returns a run of the given number of operations on 200 instances. Half are writes, all different.
func busyStory(t *testing.T, operations int) *shownRun {
	s, err := readShownRun(t.Context(), newFixture(1).write(t, run.Folder(t.TempDir())))
	require.NoError(t, err)
	s.history.Records, s.timeline.Lasted = nil, time.Duration(operations)*20*time.Millisecond
	random := rand.New(rand.NewPCG(1, 1))
	within := func() time.Duration { return time.Duration(random.Int64N(int64(10 * time.Millisecond))) }
	var services [20][]model.Instance
	for i := range operations {
		service := random.IntN(len(services))
		asked := model.Record{
			T:      time.Duration(i)*20*time.Millisecond + within(),
			Client: fmt.Sprint("c", random.IntN(50)), Op: int64(i + 1),
			Call: model.Query, Node: fixtureNodes[random.IntN(3)], Service: fixture{}.service(service),
		}
		answer := model.Record{Instances: services[service]}
		if i%2 == 0 {
			asked.Call, answer.Instances, asked.Instance = model.Register, nil, &model.Instance{
				IP: "10.1.0.1", Port: 8000 + random.IntN(10), Cluster: "DEFAULT", Weight: 1, Healthy: true,
				Enabled: true, Metadata: map[string]string{"v": fmt.Sprint("w", i)},
			}
			replaced := func(old model.Instance) bool { return old.Port == asked.Instance.Port }
			services[service] = append(slices.DeleteFunc(slices.Clone(services[service]), replaced), *asked.Instance)
		}
		s.history.Records = append(s.history.Records, answered(asked, answer, within())...)
	}
	return s
}

func TestALargeServedTimelineInABrowser(t *testing.T) {
	slow.Test(t, "it draws 100,000 operations, and starts a browser")
	s := busyStory(t, 100_000)
	served, err := s.report(t.Context(), true)
	require.NoError(t, err)
	text := served.text
	t.Logf("100,000 operations: %d bytes", len(text))
	require.Less(t, len(text), 5_000_000)
	finish, stopped := make(chan bool), make(chan bool, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && r.ParseForm() == nil {
			fmt.Fprintln(w, `"half done"`)
			w.(http.Flusher).Flush()
			select {
			case <-finish:
			case <-r.Context().Done():
				stopped <- true
			}
			fmt.Fprintf(w, `{"command": %q, "output": "judged", "page": "/new"}`+"\n", r.PostForm.Encode())
		} else if r.URL.RawQuery == "forks" {
			fmt.Fprint(w, "[]")
		} else {
			_, _ = w.Write(text)
		}
	}))
	defer server.Close()
	_, complaints := inBrowser(t, server.URL+"/#timeline?at=1234.5&search=register+w99998", func(ctx context.Context) {
		await(t, ctx, "#timeline-details div")
		v := visitor{t, ctx}
		v.sees("count", "1 found")
		v.set("search", "")
		v.sees("count", "100,000 operations")
		v.follow("Trace a second")
		v.soon(`/Running for \d+.s\s+Stop\s+half done/.test(document.getElementById("timeline-reruns").innerText)`)
		v.follow("Stop")
		<-stopped
		v.sees("reruns", "Stopped.")
		close(finish)
		v.follow("Fork the run")
		await(t, ctx, `#timeline-reruns a[href^="/new#"]`)
		v.sees("reruns", "$ action=fork&at=1234.500000s&instance=&machine=&request=&seed=2&stacks=n3 judged")
	})
	require.Empty(t, complaints)
}
