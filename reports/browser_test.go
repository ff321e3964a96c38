package reports

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/run"
	"muster/model/testing/slow"
)

// browsers are the names under which a browser may be installed.
var browsers = []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "headless-shell"}

// browserTime is how long a browser may take for all of a test, which takes it seconds on an idle computer.
const browserTime = 4 * time.Minute

// profile returns a folder for a browser to keep things in. It goes when the last of the browser's processes has gone,
// which may outlive the first.
func profile(t *testing.T) string {
	folder, err := os.MkdirTemp("", "browser")
	require.NoError(t, err)
	t.Cleanup(func() {
		require.Eventually(t, func() bool {
			return os.RemoveAll(folder) == nil
		}, time.Minute, 10*time.Millisecond, "%s goes", folder)
	})
	return folder
}

// inBrowser opens a page in a real browser, without network, does something there, and returns what the page asked for
// and what the browser complained of.
func inBrowser(t *testing.T, address string, do func(ctx context.Context)) (requests, complaints []string) {
	t.Helper()
	slow.Test(t, "it starts a browser")
	program := ""
	for _, name := range browsers {
		if found, err := exec.LookPath(name); err == nil {
			program = found
			break
		}
	}
	if program == "" {
		t.Skipf("NOT TESTED IN A BROWSER: install one of %s", strings.Join(browsers, ", "))
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(program),
		chromedp.NoSandbox, chromedp.DisableGPU,
		chromedp.WSURLReadTimeout(browserTime), chromedp.UserDataDir(profile(t)),
		chromedp.Flag("disable-component-update", true), chromedp.ProxyServer("127.0.0.1:9"))
	ctx, stop := chromedp.NewExecAllocator(t.Context(), options...)
	defer stop()
	ctx, expire := context.WithTimeout(ctx, browserTime)
	defer expire()
	ctx, closeBrowser := chromedp.NewContext(ctx)
	defer closeBrowser()

	var lock sync.Mutex
	require.NoError(t, chromedp.Listen(ctx, func(event any) {
		lock.Lock()
		defer lock.Unlock()
		switch e := event.(type) {
		case *network.EventRequestWillBeSent:
			if !strings.HasPrefix(e.Request.URL, "data:") {
				requests = append(requests, e.Request.URL)
			}
		case *runtime.EventExceptionThrown:
			complaints = append(complaints, e.ExceptionDetails.Text)
		case *runtime.EventConsoleAPICalled:
			complaints = append(complaints, "console."+string(e.Type))
		case *log.EventEntryAdded:
			complaints = append(complaints, e.Entry.Text)
		}
	}), "starting %s", program)
	_, err := chromedp.Call(ctx, network.Enable, network.EnableParams{})
	require.NoError(t, err)
	_, err = chromedp.Call(ctx, log.Enable, cdp.Empty{})
	require.NoError(t, err)
	require.NoError(t, chromedp.Do(ctx, chromedp.Navigate(address)))
	do(ctx)
	require.NoError(t, chromedp.Cancel(ctx))
	lock.Lock()
	defer lock.Unlock()
	return requests, complaints
}

// evaluate runs a line of JavaScript in the page.
func evaluate[T any](t *testing.T, ctx context.Context, script string) T {
	t.Helper()
	value, err := chromedp.Run(ctx, chromedp.Evaluate[T](script))
	require.NoError(t, err, script)
	return value
}

// await waits until the page has an element.
func await(t *testing.T, ctx context.Context, selector string) {
	t.Helper()
	require.NoError(t, chromedp.Do(ctx, chromedp.WaitReady(chromedp.CSS(selector))), selector)
}

// visitor uses a timeline in a browser. Parts are named by their ids, without "timeline-".
type visitor struct {
	*testing.T
	ctx context.Context
}

func (v visitor) press(keys string) { require.NoError(v, chromedp.Do(v.ctx, chromedp.KeyEvent(keys))) }

func (v visitor) run(script string) string { return evaluate[string](v.T, v.ctx, "String("+script+")") }

func (v visitor) sees(part, want string) {
	v.Helper()
	text := v.run(fmt.Sprintf(`document.getElementById("timeline-%s").innerText`, part))
	require.Contains(v, strings.Join(strings.Fields(text), " "), want)
}

func (v visitor) set(part, value string) {
	v.run(fmt.Sprintf(`Object.assign(document.getElementById("timeline-%s"), {value: %q})
		.dispatchEvent(new Event("change"))`, part, value))
}

// follow clicks the first button or link with a text.
func (v visitor) follow(text string) {
	v.run(fmt.Sprintf(`[...document.querySelectorAll("button, a")].find(b => b.textContent.includes(%q)).click()`,
		text))
}

func (v visitor) resize(width int64) {
	require.NoError(v, chromedp.Do(v.ctx, chromedp.EmulateViewport(width, 1000)))
}

// soon waits until a line of JavaScript is true. It may fail meanwhile, as when another page is being loaded.
func (v visitor) soon(script string) {
	v.Helper()
	for start := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		isTrue, err := chromedp.Run(v.ctx, chromedp.Evaluate[bool](script))
		if isTrue {
			return
		}
		require.Less(v, time.Since(start), 20*time.Second, "%s: %v", script, err)
	}
}

// open shows a run's page in a window of a size.
func (v visitor) open(folder run.Folder, width, height int64) {
	require.NoError(v, chromedp.Do(v.ctx, chromedp.EmulateViewport(width, height)))
	require.NoError(v, chromedp.Do(v.ctx, chromedp.Navigate("about:blank")))
	require.NoError(v, chromedp.Do(v.ctx, chromedp.Navigate("file://"+folder.Path(run.ReportFile))))
	await(v.T, v.ctx, "#timeline-details div")
}

// click scrolls to the first visible match of a selector, and clicks it at a share of its width and near its bottom.
func (v visitor) click(selector, share string) {
	at := evaluate[[]float64](v.T, v.ctx, `(e => {
		e.scrollIntoView({block: "end", behavior: "instant"});
		const b = e.getBoundingClientRect();
		return [b.left + b.width * `+share+`, b.bottom - 2];
	})([...document.querySelectorAll("`+selector+`")].find(e => e.offsetWidth))`)
	require.NoError(v, chromedp.Do(v.ctx, chromedp.MouseClickXY(at[0], at[1])))
}

// drawn returns the texts on the timeline's canvas, in the order of drawing.
func (v visitor) drawn() string {
	v.run(`window.drawn = [], document.querySelector("canvas").getContext("2d").fillText = text => drawn.push(text)`)
	v.follow("Whole run")
	return v.run(`drawn.join("|")`)
}

const picturesDrawn = `[...document.querySelectorAll("figure svg")]
	.filter(svg => svg.getBoundingClientRect().height > 50).length`

func TestRunPageInABrowser(t *testing.T) {
	folder := newFixture(1).write(t, run.Folder(t.TempDir()))
	require.NoError(t, WriteRun(t.Context(), folder))
	path := folder.Path(run.ReportFile)
	const rowsShown = `[...document.querySelectorAll("#event-rows tr")].filter(row => row.offsetHeight > 0).length`

	requests, complaints := inBrowser(t, "file://"+path, func(ctx context.Context) {
		await(t, ctx, "#timeline-details div") // it moves what is below it
		require.Equal(t, 6, evaluate[int](t, ctx, picturesDrawn))
		require.Greater(t, evaluate[int](t, ctx, rowsShown), 20)
		require.NoError(t, chromedp.Do(ctx, chromedp.SendKeys(chromedp.CSS("#events input"), "n3 raft.state")))
		require.Equal(t, 2, evaluate[int](t, ctx, rowsShown), "n3 became a follower at each of its two starts")
		require.NoError(t, chromedp.Do(ctx, chromedp.Click(chromedp.CSS("#evidence-1 a.at"))))
		require.NoError(t, chromedp.Do(ctx, chromedp.WaitReady(chromedp.CSS("#mark-1.bad:target"))),
			"evidence leads to its mark in a picture")
	})
	require.Equal(t, []string{"file://" + path}, requests, "the page loads nothing but itself")
	require.Empty(t, complaints)
}

func TestIndexInABrowser(t *testing.T) {
	out := t.TempDir()
	folders := writeFolders(t, out, newFixture(1), newFixture(2), asExpected(1))
	require.NoError(t, WriteIndex(out, folders))
	path := run.Folder(out).Path(IndexFile)
	requests, complaints := inBrowser(t, "file://"+path, func(ctx context.Context) {
		require.Equal(t, 2, evaluate[int](t, ctx, `document.querySelectorAll("details[open] table.paths").length`),
			"each of a few scenarios shows its table")
	})
	require.Equal(t, []string{"file://" + path}, requests)
	require.Empty(t, complaints)
}

func TestFirstScreenInABrowser(t *testing.T) {
	written := func(folder run.Folder) run.Folder {
		require.NoError(t, WriteRun(t.Context(), folder))
		return folder
	}
	live := newFixture(1)
	live.change = func(r *run.Run) {
		r.Stage, r.Began = "live", time.Date(2026, 3, 1, 23, 59, 30, 0, time.FixedZone("", 2*60*60))
	}
	failing := written(live.write(t, run.Folder(t.TempDir())))
	_, complaints := inBrowser(t, "about:blank", func(ctx context.Context) {
		check := func(name string, do func(v visitor)) { t.Run(name, func(t *testing.T) { do(visitor{t, ctx}) }) }
		// The cause of a failure comes first, so on a phone the table only begins on the first screen.
		lastVisible := map[string]string{"laptop": "table.paths", "phone": "table.paths thead"}
		for name, size := range map[string][2]int64{"laptop": {1280, 720}, "phone": {390, 750}} {
			check("the result fits, and the picture leads into the timeline on a "+name, func(v visitor) {
				v.open(failing, size[0], size[1])
				bottom := fmt.Sprintf(`Math.round(document.querySelector(%q).getBoundingClientRect().bottom)`,
					lastVisible[name])
				require.LessOrEqual(v, evaluate[int64](v.T, ctx, bottom), size[1])
				require.LessOrEqual(v, evaluate[int64](v.T, ctx, `document.documentElement.scrollWidth`), size[0])
				v.click(".overview .axis", "0.5")
				v.soon(`Math.abs(document.getElementById("timeline-at").value - 30) < 0.5`)
				v.click(".violation[title^=local]", "0.5")
				v.sees("details", "local-reads-linearizable is violated 14.200000 s")
				v.soon(`Math.abs(document.getElementById("timeline").getBoundingClientRect().top) < 50`)
			})
		}
		check("a live run has clock times and addresses", func(v visitor) {
			v.open(failing, 1440, 900)
			for _, want := range []string{"2026-03-01 23:59:30 UTC+02:00", "00:00:10", "10.0.0.2"} {
				require.Contains(v, v.run(`document.getElementById("opening").textContent`), want)
			}
			v.sees("details", "55.000000 s · 00:00:25.000")
			require.Contains(v, v.drawn(), "n1|10.0.0.1")
		})
		check("long values do not push a node out of sight", func(v visitor) {
			v.run(`document.querySelectorAll("#timeline-lists tbody :is(th, button)")
				.forEach(cell => cell.append("x".repeat(40)))`)
			require.Equal(v, "0",
				v.run(`(p => p.scrollWidth - p.clientWidth)(document.getElementById("timeline-lists"))`))
		})
		check("the timeline starts with the instances that matter", func(v visitor) {
			v.open(written(keptInstance(v.T)), 1280, 900)
			require.Contains(v, v.drawn(), "violations|orders: in a violation|10.1.0.7:89|Nodes")
			v.open(written(asExpected(1).write(v.T, run.Folder(v.TempDir()))), 1280, 900)
			require.Regexp(v, `violations\|service-\d: out of date for longest\|192\.`, v.drawn())
		})
		check("a Go test has no registry words", func(v visitor) {
			v.open(written(staleRead(v.T)), 1280, 900)
			v.sees("details", "n1 returns store a (old)")
			v.run(`document.querySelectorAll("script").forEach(script => script.remove())`)
			require.Empty(v, v.run(`document.body.textContent.match(
				/registr|instance|service|ephemeral|persistent|nacos|profile|healthy|heartbeat|raft|\blist/gi) ?? ""`))
		})
	})
	require.Empty(t, complaints)
}

// staleRead writes the run of a Go test in which a read misses a write.
func staleRead(t *testing.T) run.Folder {
	folder := run.Folder(t.TempDir())
	h := model.History{Header: model.Header{Format: model.HistoryFormat, Nodes: []string{"n1"}}}
	h.Records = append(answered(model.Record{
		T: time.Second, Client: "c1", Op: 1, Call: model.Put, Node: "n1", Data: &kv.Data{Key: "a", Value: "new"},
	}, model.Record{}, time.Millisecond), answered(model.Record{
		T: 2 * time.Second, Client: "c1", Op: 2, Call: model.Get, Node: "n1", Data: &kv.Data{Key: "a"},
	}, model.Record{Data: &kv.Data{Entries: []kv.Entry{{Key: "a", Value: "old"}}}}, time.Millisecond)...)
	var history bytes.Buffer
	require.NoError(t, model.WriteHistory(&history, h))
	require.NoError(t, folder.WriteFile(run.HistoryFile, history.Bytes()))
	require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
	require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{
		Format: run.Format, Scenario: "TestShop", Lasted: 3 * time.Second,
		Machines: []run.Machine{{Name: "n1", Role: "node"}}, Options: map[string]string{run.OptionTest: "TestShop"},
	}))
	require.NoError(t, checker.WriteFigures(folder, measure.Figures{Format: 1})) // so that reading derives them
	require.NoError(t, checker.WriteVerdicts(folder, []verdict.Verdict{{
		Property: verdict.KeysLinearizable, Outcome: verdict.Violated, Expected: verdict.Holds,
		Evidence: []verdict.Evidence{{T: 2 * time.Second, Text: "a stale read", Client: "c1", Op: 2, Node: "n1"}},
	}}))
	return folder
}
