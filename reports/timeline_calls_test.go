package reports

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// timeoutsRun writes a run in which n2 answers a poll every 100 ms. From 10 s on, each second brings a read that fails
// there after 3 s. A write gets no answer at 40 s, and n2 lists its instance only after the retry at 45 s.
func timeoutsRun(t *testing.T) run.Folder {
	const ms = time.Millisecond
	f := newFixture(1)
	f.verdicts = []verdict.Verdict{{Property: verdict.NoLoss, Outcome: verdict.Holds}}
	folder := f.write(t, run.Folder(t.TempDir()))
	instance := model.Instance{IP: "10.1.0.7", Port: 80, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true}
	h := model.History{Header: model.Header{Format: model.HistoryFormat}}
	add := func(asked, answer model.Record, took time.Duration, outcome model.Phase) {
		asked.Op, asked.Node, asked.Service = int64(asked.T/ms), "n2", orders
		h.Records = append(h.Records, answered(asked, answer, took)...)
		h.Records[len(h.Records)-1].Phase = outcome
	}
	for at := time.Second; at < 50*time.Second; at += 100 * ms {
		answer := model.Record{Instances: []model.Instance{}}
		if at > 45*time.Second {
			answer.Instances = append(answer.Instances, instance)
		}
		add(model.Record{T: at, Client: "observer", Call: model.Observe}, answer, ms, model.OK)
	}
	for second := 10; second < 19; second++ {
		add(model.Record{T: time.Duration(second) * time.Second, Client: fmt.Sprint("r", second), Call: model.Query},
			model.Record{}, 3*time.Second, model.Fail)
	}
	write := model.Record{T: 40 * time.Second, Client: "writer", Call: model.Register, Instance: &instance}
	add(write, model.Record{}, 3*time.Second, model.Unknown)
	write.T = 45 * time.Second
	add(write, model.Record{}, ms, model.OK)
	slices.SortStableFunc(h.Records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	var history bytes.Buffer
	require.NoError(t, model.WriteHistory(&history, h))
	require.NoError(t, folder.WriteFile(run.HistoryFile, history.Bytes()))
	require.NoError(t, WriteRun(t.Context(), folder))
	return folder
}

func TestCallsWithoutSuccessInABrowser(t *testing.T) {
	folder := timeoutsRun(t)
	_, complaints := inBrowser(t, "about:blank", func(ctx context.Context) {
		check := func(name string, do func(v visitor)) {
			t.Run(name, func(t *testing.T) {
				v := visitor{t, ctx}
				v.open(folder, 1200, 900)
				do(v)
			})
		}
		check("a click on a failed call opens that call", func(v visitor) {
			v.run(`document.querySelector("canvas").getContext("2d").fillText =
				(text, x, y) => { if (text === "n2") window.nameAt = y }`)
			v.follow("Whole run")
			click := func(second float64) {
				at := evaluate[[]float64](v.T, ctx, fmt.Sprintf(`timeline.scrollIntoView();
					(b => [b.left + 170 + (b.width - 178) * %f + 1, b.top + nameAt + 10])(
						document.querySelector("canvas").getBoundingClientRect())`, second/lasted.Seconds()))
				require.NoError(v, chromedp.Do(ctx, chromedp.MouseClickXY(at[0], at[1])))
			}
			for second := 10; second < 19; second++ {
				for _, into := range []float64{0, 0.3} {
					click(float64(second) + into)
					v.sees("details", fmt.Sprintf("r%d query orders at n2: fail %[1]d.000000 s", second))
				}
			}
			click(20.5)
			v.sees("details", "r18 query orders at n2: fail 18.000000 s")
			click(30)
			v.sees("details", "observer observe orders at n2: ok 30.000000 s")
		})
		check("an unanswered write does not get the effect of its retry", func(v visitor) {
			v.set("search", "register")
			v.follow("at n2: unknown")
			require.NotContains(v, v.run(`document.getElementById("timeline-details").innerText`), "First seen")
			v.sees("details", "No answer of n2 reflects this write before it was repeated.")
			v.sees("details", "Repeated by 45.000 s writer register")
			v.follow("at n2: ok")
			v.sees("details", "First seen 45.101 s n2 lists orders 10.1.0.7:80")
		})
	})
	require.Empty(t, complaints)
}
