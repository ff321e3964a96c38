package reports

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// orderedRun writes a run that passes. alice registers 40 versions of an instance, a second apart, and bob reads each.
// Her last write gets no answer.
func orderedRun(t *testing.T) run.Folder {
	f := newFixture(1)
	f.verdicts = []verdict.Verdict{{Property: verdict.Linearizable, Outcome: verdict.Holds}}
	folder := f.write(t, run.Folder(t.TempDir()))
	h := model.History{Header: model.Header{Format: model.HistoryFormat}}
	for op := int64(1); op <= 40; op++ {
		at := time.Duration(op) * time.Second
		instance := model.Instance{
			IP: "10.1.0.7", Port: 80, Cluster: "DEFAULT", Weight: float64(op), Enabled: true,
			Metadata: map[string]string{"v": "<img src=x></script>"},
		}
		h.Records = append(h.Records, answered(model.Record{
			T: at, Client: "<i>alice", Op: op, Call: model.Register, Node: "n1", Service: orders, Instance: &instance,
		}, model.Record{}, time.Millisecond)...)
		h.Records = append(h.Records, answered(model.Record{
			T: at + time.Second/2, Client: "bob", Op: op, Call: model.Query, Node: "n2", Service: orders,
			Read: model.ReadLinearizable,
		}, model.Record{Instances: []model.Instance{instance}}, time.Millisecond)...)
	}
	h.Records = append(h.Records, model.Record{
		T: 45 * time.Second, Client: "<i>alice", Op: 41, Phase: model.Invoke, Call: model.Register, Node: "n1",
		Service: orders, Instance: &model.Instance{IP: "10.1.0.8", Port: 80, Cluster: "DEFAULT", Weight: 1},
	})
	var history bytes.Buffer
	require.NoError(t, model.WriteHistory(&history, h))
	require.NoError(t, folder.WriteFile(run.HistoryFile, history.Bytes()))
	return folder
}

func TestARunWithoutADiagramSaysWhy(t *testing.T) {
	f := newFixture(1)
	f.verdicts = []verdict.Verdict{{Property: verdict.NoLoss, Outcome: verdict.Holds}}
	_, _, root := reportOf(t, f)
	require.Contains(t, textOf(byID(t, root, "linearizability")), "no service that was checked for linearizability")

	s := busyStory(t, 10_000)
	s.Verdicts = []verdict.Verdict{{Property: verdict.LocalReads, Outcome: verdict.Holds}}
	shown, err := s.page()
	require.NoError(t, err)
	text, err := s.render(t.Context(), shown)
	require.NoError(t, err)
	require.True(t, bytes.Contains(text, []byte("Some of the history is too large to draw.")))
}

func TestDiagramsInABrowser(t *testing.T) {
	const (
		frame   = `document.querySelector("iframe").contentDocument`
		invalid = frame + `.querySelectorAll(".linearization-invalid.linearization-point").length`
	)
	_, complaints := inBrowser(t, "about:blank", func(ctx context.Context) {
		v := visitor{t, ctx}
		open := func(folder run.Folder) {
			require.NoError(t, WriteRun(t.Context(), folder))
			v.open(folder, 390, 750)
			v.follow("Linearizability")
			v.soon(`document.getElementById("diagram-at").value !== ""`)
		}
		text := func(part string) string { return v.run(`document.getElementById("diagram-` + part + `").innerText`) }
		marked := func() string {
			return v.run(`[...document.querySelectorAll("#diagram-details mark")].map(m => m.innerText).join("|")`)
		}

		open(orderedRun(t))
		require.Equal(t, "0", v.run(invalid))
		require.Equal(t, "bob\n<i>alice", text("clients"))
		require.Contains(t, text("faults"), "isolate n1", "it opens at the first fault")
		v.run(`Object.assign(document.getElementById("diagram-at"), {value: 35.2}).dispatchEvent(new Event("change"))`)
		// A click beside bob's name finds the operation in his row.
		at := evaluate[[]float64](t, ctx, `(b => [b.right + 150, b.top + b.height / 2])(
			document.querySelector("#diagram-clients :first-child").getBoundingClientRect())`)
		require.NoError(t, chromedp.Do(ctx, chromedp.MouseEvent("mouseMoved", at[0], at[1]),
			chromedp.MouseClickXY(at[0], at[1])))
		require.Contains(t, text("details"), "bob, operation 35 at n2, 35.500–35.501 s")
		require.Contains(t, text("details"), `weight 35 {v: "<img src=x></script>"}`)
		require.NotContains(t, text("details"), "35500000000")
		require.Empty(t, marked(), "a read changes nothing")
		v.follow("Open this moment in the timeline")
		v.soon(`document.getElementById("timeline-at").value === "35.5"`)

		// By keyboard. The diagram is one stop for the Tab key.
		v.run(`document.getElementById("diagram-link").focus()`)
		v.press(kb.Tab + kb.ArrowRight)
		require.Contains(t, text("details"), "<i>alice, operation 36 at n1")
		require.Equal(t, "35|36", marked())
		require.Equal(t, "1", v.run(frame+`.querySelectorAll(".selected").length`))
		for _, step := range [][2]string{
			{kb.ArrowLeft, "bob, operation 35"}, {kb.Home, "alice, operation 1 "}, {kb.ArrowUp, "bob, operation 1 "},
			{kb.End, "alice, operation 41"}, {kb.ArrowUp, "bob, operation 40"}, {kb.ArrowDown, "alice, operation 40"},
		} {
			v.press(step[0])
			require.Contains(t, text("details"), step[1])
			require.Equal(t, "true", v.run(`(b => b.right > 0 && b.left < 390)(`+
				frame+`.querySelector(".selected").getBoundingClientRect())`), "%s is in sight", step[1])
		}
		v.press(kb.Tab)
		require.Equal(t, "diagram-details", v.run("document.activeElement.id"))
		v.run(`document.getElementById("diagram-view").focus()`)
		v.press(kb.Enter)
		v.soon(`document.getElementById("timeline-at").value === "40" && ` + atTimeline)

		open(staleRead(t))
		require.Equal(t, "No valid order: key a", text("choice"))
		require.Equal(t, "1", v.run(invalid))
		require.Contains(t, v.run(frame+`.getElementById("canvas").textContent`), `2.000 s read "old" from a`)
		require.Contains(t, text("details"), "c1, operation 2", "it opens at the wrong answer")
		require.Equal(t, `"new"`, marked())
	})
	require.Empty(t, complaints)
}
