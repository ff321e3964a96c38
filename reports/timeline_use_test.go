package reports

import (
	"bytes"
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// crowdedRun writes a run with 40 instances of similar names, and 60 pieces of evidence at its very end. A read at n2
// takes from 20 s to 40 s. Meanwhile, at 30 s, a write fails there, just after n2 has logged something.
func crowdedRun(t *testing.T) run.Folder {
	f := newFixture(1)
	f.verdicts = []verdict.Verdict{{Property: verdict.NoLoss, Outcome: verdict.Violated}}
	f.verdicts[0].Evidence = slices.Repeat([]verdict.Evidence{{T: lasted - time.Millisecond, Text: "lost"}}, 60)
	folder := f.write(t, run.Folder(t.TempDir()))
	var all []model.Instance
	for i := range 40 {
		all = append(all, model.Instance{IP: "10.200.0.100", Port: 8000 + i, Cluster: "east", Weight: 1, Enabled: true})
	}
	h := model.History{Header: model.Header{Format: model.HistoryFormat}}
	call := func(second time.Duration, client string, call model.Call, node string) model.Record {
		return model.Record{T: second * time.Second, Client: client, Op: 1, Call: call, Node: node, Service: orders}
	}
	for _, node := range fixtureNodes {
		h.Records = append(h.Records,
			answered(call(5, "o-"+node, model.Observe, node), model.Record{Instances: all}, time.Millisecond)...)
	}
	failed := answered(call(30, "unlucky", model.Register, "n2"), model.Record{}, time.Millisecond)
	failed[0].Instance, failed[1].Phase = &all[0], model.Fail
	slow := answered(call(20, "slow", model.Query, "n2"), model.Record{Instances: all}, 20*time.Second)
	h.Records = slices.Concat(h.Records, failed, slow)
	slices.SortStableFunc(h.Records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	var history bytes.Buffer
	require.NoError(t, model.WriteHistory(&history, h))
	require.NoError(t, folder.WriteFile(run.HistoryFile, history.Bytes()))
	writeJSONLines(t, folder, filepath.Join(run.LogsFolder, "n2.jsonl"), []run.LogLine{
		{T: 29500 * time.Millisecond, Boot: 1, Stream: 2, Text: `{"msg": "raft.state", "state": "candidate"}`},
	})
	require.NoError(t, WriteRun(t.Context(), folder))
	return folder
}

func TestACrowdedPageInABrowser(t *testing.T) {
	folder := crowdedRun(t)
	const moment = `document.getElementById("timeline-at").value`
	_, complaints := inBrowser(t, "about:blank", func(ctx context.Context) {
		check := func(name string, width int64, do func(v visitor)) {
			t.Run(name, func(t *testing.T) {
				v := visitor{t, ctx}
				v.open(folder, width, 900)
				do(v)
			})
		}
		check("a click finds a failed call on a long one, and its details have the log", 1200, func(v visitor) {
			v.run(`document.querySelector("canvas").getContext("2d").fillText =
				(text, x, y) => { if (text === "n2") window.nameAt = y }`)
			v.follow("Whole run")
			at := evaluate[[]float64](v.T, ctx, `timeline.scrollIntoView();
				(b => [b.left + 170 + (b.width - 178) / 2 + 1, b.top + nameAt + 10])(
					document.querySelector("canvas").getBoundingClientRect())`)
			require.NoError(v, chromedp.Do(ctx, chromedp.MouseClickXY(at[0], at[1])))
			v.sees("details", "unlucky register orders 10.200.0.100:8000#east at n2: fail 30.000000 s")
			v.sees("details", "Logged by n2 within a second 29.500 s n2 logged raft.state")
			require.NoError(v, chromedp.Do(ctx, chromedp.MouseClickXY(at[0]+20, at[1])))
			v.sees("details", "slow query orders at n2: ok 20.000000 s")
		})
		check("both Back buttons return to the moment", 1200, func(v visitor) {
			v.set("at", "33")
			v.follow("slow query")
			require.Equal(v, "20", v.run(moment))
			v.follow("Back")
			require.Equal(v, "33", v.run(moment))
			v.run(`location.hash = "timeline?at=7"`)
			v.soon(moment + ` === "7"`)
			v.run(`history.back()`)
			v.soon(moment + ` === "33"`)
		})
		check("a panel takes one press of Tab, and arrows move within it", 1200, func(v visitor) {
			v.run(`document.getElementById("timeline-lists").focus()`)
			v.press(kb.ArrowDown + kb.ArrowRight + kb.ArrowDown + kb.ArrowDown + kb.Enter)
			v.sees("details", "n2 lists orders 10.200.0.100:8001#east")
			v.run(`document.getElementById("timeline-lists").focus()`)
			v.press(kb.Tab)
			require.Equal(v, "Pointer and keys", v.run(`document.activeElement.textContent`))
		})
		check("badges of evidence neither overlap nor leave their plot", 1200, func(v visitor) {
			require.Equal(v, "60", v.run(`document.querySelectorAll(".mark b").length`))
			v.soon(`[...document.querySelectorAll(".mark b")].map(b => b.getBoundingClientRect()).every((a, i, all) =>
				a.left >= 0 && a.right <= document.querySelector(".marked").getBoundingClientRect().right &&
				all.slice(0, i).every(b =>
					a.left >= b.right || b.left >= a.right || a.top >= b.bottom || b.top >= a.bottom))`)
		})
		check("a phone has the navigation", 390, func(v visitor) {
			require.Equal(v, "true", v.run(`[...document.querySelectorAll("nav a")]
				.every(a => a.offsetWidth > 0 && a.getBoundingClientRect().right <= innerWidth)`))
			require.Equal(v, "390", v.run(`document.documentElement.scrollWidth`))
		})
		check("on a phone, lanes differ in their names", 390, func(v visitor) {
			require.Contains(v, v.drawn(), "10.200.0.100|:8000#east|10.200.0.100|:8001#east")
		})
		check("on a phone, whatever is cut says so", 390, func(v visitor) {
			v.run(`document.querySelectorAll("details").forEach(folded => folded.open = true)`)
			v.soon(`(cut => cut.length > 2 && cut.every(e => getComputedStyle(e, "::before").content.includes("more")))(
				[...document.querySelectorAll("body *")].filter(e =>
					e.scrollWidth > e.clientWidth + 1 && getComputedStyle(e).overflowX === "auto"))`)
		})
	})
	require.Empty(t, complaints)
}
