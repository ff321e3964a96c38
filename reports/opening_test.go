package reports

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"muster/checker"
	"muster/internal/results/narrative"
	"muster/model"
	"muster/model/kv"
	"muster/model/run"
)

func TestHeadline(t *testing.T) {
	const holds, violated, undecided = checker.Holds, checker.Violated, checker.Undecided
	// judged takes pairs of outcome and expectation, for the properties a, b, c and so on.
	judged := func(outcomes ...checker.Outcome) Result {
		r := Result{Judged: true}
		for i := 0; i < len(outcomes); i += 2 {
			r.Verdicts = append(r.Verdicts, checker.Verdict{
				Property: checker.Property(rune('a' + i/2)), Outcome: outcomes[i], Expected: outcomes[i+1],
			})
		}
		return r
	}
	interrupted := judged(holds, holds)
	interrupted.Run.Interrupted = "Ctrl-C"
	five := judged(violated, holds, violated, holds, violated, holds, violated, holds, violated, holds)
	for want, r := range map[string]Result{
		"good Passed: 2 properties hold":              judged(holds, holds, holds, "", undecided, ""),
		"quiet Passed, but b is violated":             judged(holds, holds, violated, ""),
		"bad As expected: b is violated":              judged(holds, holds, violated, violated),
		"bad Failed: c is violated":                   judged(undecided, holds, violated, violated, violated, holds),
		"bad Failed: a, b, c and 2 more are violated": five,
		"bad Failed: a holds, but should be violated": judged(holds, violated),
		"unsure Undecided: a has no verdict":          judged(undecided, holds),

		"unsure Interrupted: 1 property holds until then": interrupted,
		"unsure Not judged": {},
	} {
		text, mood := headline(r)
		require.Equal(t, want, mood+" "+text)
	}
}

func TestPageOpensWithTheSummaryAndTheViolations(t *testing.T) {
	folder, _, root := reportOf(t, newFixture(1))
	require.Contains(t, textOf(byID(t, root, "opening")), "Failed: converged is violated")
	require.FileExists(t, folder.Path(run.PlotsFolder, "overview.svg"))
	var order []string
	for _, n := range elements(root, func(n *html.Node) bool {
		return strings.HasPrefix(attribute(n, "id"), "verdict-")
	}) {
		order = append(order, n.Data+" "+strings.TrimPrefix(attribute(n, "id"), "verdict-"))
	}
	require.Equal(t, []string{
		"article converged", "article no-loss", "article local-reads-linearizable",
		"details linearizable", "details durable", "details expiry",
	}, order)

	r, err := ReadResult(folder)
	require.NoError(t, err)
	whole := r.wholeStory()
	require.NotEmpty(t, narrative.Summary(whole))
	for _, sentence := range narrative.Summary(whole) {
		require.Contains(t, textOf(byID(t, root, "summary")), sentence.Text)
	}
	require.Contains(t, r.opening(whole)[0].Text, "n3 lists 8 of 10", "the violation that the headline names")
	r.Story = []checker.Sentence{{Text: "An older build wrote this.", About: checker.AboutClients}}
	require.Equal(t, r.opening(whole), r.opening(r.Story))

	r.Verdicts = []checker.Verdict{{Property: "a", Outcome: checker.Undecided, Expected: checker.Holds, Reason: "why"}}
	require.Equal(t, "a: why", r.opening(whole)[0].Text)
	two := checker.Sentence{About: whole[0].About, Clauses: make([]checker.Clause, 2)}
	require.Len(t, r.opening([]checker.Sentence{two, two}), 2, "the reason and two clauses make three sentences")
}

func TestOtherSystemsAreNotNamedByANacosProfile(t *testing.T) {
	for want, options := range map[string]map[string]string{
		"nacos2":            nil,
		"etcd@3.6.16":       {run.OptionRegistry: "etcd@3.6.16"},
		"etcd@3.5.7":        {"server": "etcd@3.5.7"},
		"a running cluster": {"target": "127.0.0.1:2379"},
		"Go test":           {run.OptionTest: "TestShop"},
	} {
		require.Equal(t, want, Result{Run: run.Run{Profile: "nacos2", Options: options}}.subject().Value)
	}
}

// open shows a run's page in a window of a size.
func (v visitor) open(folder run.Folder, width, height int64) {
	require.NoError(v, chromedp.Do(v.ctx, chromedp.EmulateViewport(width, height)))
	require.NoError(v, chromedp.Do(v.ctx, chromedp.Navigate("about:blank")))
	require.NoError(v, chromedp.Do(v.ctx, chromedp.Navigate("file://"+folder.Path(run.ReportFile))))
	await(v.T, v.ctx, "#timeline-details div")
}

// click clicks the first visible match of a selector, at a share of its width and near its bottom.
func (v visitor) click(selector, share string) {
	at := evaluate[[]float64](v.T, v.ctx, `scrollTo(0, 0), (b => [b.left + b.width * `+share+`, b.bottom - 2])(
		[...document.querySelectorAll("`+selector+`")].find(e => e.offsetWidth).getBoundingClientRect())`)
	require.NoError(v, chromedp.Do(v.ctx, chromedp.MouseClickXY(at[0], at[1])))
}

// drawn returns the texts on the timeline's canvas, in the order of drawing.
func (v visitor) drawn() string {
	v.run(`window.drawn = [], document.querySelector("canvas").getContext("2d").fillText = text => drawn.push(text)`)
	v.follow("Whole run")
	return v.run(`drawn.join("|")`)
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
		for name, size := range map[string][2]int64{"laptop": {1280, 720}, "phone": {390, 750}} {
			check("it fits and leads into the timeline on a "+name, func(v visitor) {
				v.open(failing, size[0], size[1])
				require.LessOrEqual(v, evaluate[int64](v.T, ctx,
					`document.querySelector("#overview figcaption").offsetTop`), size[1])
				require.LessOrEqual(v, evaluate[int64](v.T, ctx, `document.documentElement.scrollWidth`), size[0])
				v.click(".overview .axis", "0.5")
				v.soon(`Math.abs(document.getElementById("timeline-at").value - 30) < 0.5`)
				v.click(".violation[data-mark^=local]", "0.5")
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
			require.Regexp(v, `violations\|service-\d: wrong for longest\|192\.`, v.drawn())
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
	require.NoError(t, checker.WriteVerdicts(folder, []checker.Verdict{{
		Property: checker.KeysLinearizable, Outcome: checker.Violated, Expected: checker.Holds,
		Evidence: []checker.Evidence{{T: 2 * time.Second, Text: "a stale read", Client: "c1", Op: 2, Node: "n1"}},
	}}))
	return folder
}
