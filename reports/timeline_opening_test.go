package reports

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/run"
)

// keptInstance writes a run of seven nodes. Port 89 is deregistered at n1 at 8 s. The sync to n7 fails, and n7 lists it
// to the end. n1 and n2 answer last at 25 s, the others at 26 s. Between those answers ports 81 to 83 are written: the
// later answers show 81, have lost 82, and show 83, on which n1 and n2 had disagreed.
func keptInstance(t *testing.T) run.Folder {
	const ms = time.Millisecond
	nodes := []string{"n1", "n2", "n3", "n4", "n5", "n6", "n7"}
	f := newFixture(1)
	f.verdicts = []verdict.Verdict{{Property: verdict.Converged, Outcome: verdict.Violated}}
	f.verdicts[0].Evidence = []verdict.Evidence{
		{T: 27 * time.Second, Text: "n7 lists it", Node: "n7", Service: &orders, Instance: "10.1.0.7:89#DEFAULT"},
	}
	f.change = func(r *run.Run) {
		for i, node := range nodes[3:] {
			address := fmt.Sprintf("10.0.0.%d:8848", i+4)
			r.Machines = append(r.Machines, run.Machine{Name: node, Address: address, Role: "node"})
		}
	}
	folder := f.write(t, run.Folder(t.TempDir()))
	require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format, Injections: []run.Injection{
		{At: 2000 * ms, Until: 2000 * ms, Kind: "add-node", Text: "add n7 to the cluster", HadEffect: true},
		{At: 59000 * ms, Until: 59100 * ms, Kind: "pause", Text: "pause n2 briefly", HadEffect: true},
	}}))
	instance := func(port int) model.Instance {
		return model.Instance{
			IP: "10.1.0.7", Port: port, Cluster: "DEFAULT", Weight: 6, Healthy: true, Enabled: true,
			Metadata: map[string]string{"v": fmt.Sprint("e1-", port)},
		}
	}
	h := model.History{Header: model.Header{Format: model.HistoryFormat, Nodes: nodes}}
	write := func(at time.Duration, call model.Call, port int) {
		h.Records = append(h.Records, answered(model.Record{
			T: at, Client: "c1", Op: int64(at), Call: call, Node: "n1", Service: orders, Instance: new(instance(port)),
		}, model.Record{}, ms)...)
	}
	list := func(at time.Duration, node string, ports ...int) {
		answer := model.Record{Instances: []model.Instance{}}
		for _, port := range ports {
			answer.Instances = append(answer.Instances, instance(port))
		}
		h.Records = append(h.Records, answered(model.Record{
			T: at, Client: "o-" + node, Op: int64(at), Call: model.Observe, Node: node, Service: orders,
		}, answer, ms)...)
	}
	write(3000*ms, model.Register, 89)
	write(4000*ms, model.Register, 82)
	write(4500*ms, model.Register, 83)
	write(8000*ms, model.Deregister, 89)
	write(25400*ms, model.Register, 81)
	write(25500*ms, model.Register, 83)
	write(25600*ms, model.Register, 82)
	for _, node := range nodes {
		list(7000*ms, node, 82, 89)
	}
	list(25000*ms, "n1", 82)
	list(25000*ms, "n2", 82, 83)
	for _, node := range nodes[2:6] {
		list(26000*ms, node, 81, 83)
	}
	list(26000*ms, "n7", 81, 83, 89)
	for i, key := range []string{"k", "other"} {
		h.Records = append(h.Records, answered(model.Record{
			T: 1000 * ms, Client: "g-" + key, Op: 1, Call: model.Get, Node: nodes[i], Data: &kv.Data{Key: key},
		}, model.Record{Data: &kv.Data{Entries: []kv.Entry{{Key: key, Value: "tea"}}}}, ms)...)
	}
	slices.SortStableFunc(h.Records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	var history bytes.Buffer
	require.NoError(t, model.WriteHistory(&history, h))
	require.NoError(t, folder.WriteFile(run.HistoryFile, history.Bytes()))

	failed := func(at time.Duration, target, client string) run.LogLine {
		return run.LogLine{T: at, Boot: 1, Stream: 2, Text: fmt.Sprintf(
			`{"msg": %q, "target": %q, "client": %q}`, run.EventDistroSyncFailed, target, client)}
	}
	writeJSONLines(t, folder, filepath.Join(run.LogsFolder, "n1.jsonl"), []run.LogLine{
		failed(11000*ms, "10.0.0.7:8848", "10.1.0.7:89#true"), failed(12000*ms, "10.0.0.2:8848", "unrelated"),
		failed(13000*ms, "10.0.0.7:8848", "first-of-a-batch"),
	})
	var messages []run.Message
	notify := func(sent, arrived time.Duration, to, summary string) {
		messages = append(messages, run.Message{
			Sent: sent, Arrived: arrived, From: "n1", To: to, Protocol: "Distro", Exchange: len(messages),
			Summary: summary, About: []string{"orders 10.1.0.7:89"},
		})
	}
	notify(3500*ms, 9000*ms, "n7", "1 changed")
	notify(8500*ms, 0, "n7", "1 removed")
	for _, node := range nodes[1:6] {
		notify(8500*ms, 8501*ms, node, "1 removed")
	}
	require.NoError(t, folder.WriteMessages(run.Messages{
		TraceHash: f.run().TraceHash, Until: 40 * time.Second, Messages: messages,
	}))
	return folder
}

func TestTheTimelineOpensOnWhatIsWrongInABrowser(t *testing.T) {
	folder := keptInstance(t)
	require.NoError(t, WriteRun(t.Context(), folder))
	_, complaints := inBrowser(t, "file://"+folder.Path(run.ReportFile), func(ctx context.Context) {
		await(t, ctx, "#timeline-details div")
		check := func(name string, do func(v visitor)) {
			t.Run(name, func(t *testing.T) {
				v := visitor{t, ctx}
				v.resize(1400)
				v.follow("in the timeline")
				do(v)
			})
		}
		const corner = `["thead th", "tbody tr:nth-child(2) th"]
			.map(cell => document.querySelector("#timeline-lists " + cell).firstChild.data)`
		check("the node and the instance come first", func(v visitor) {
			require.Equal(v, "n7,≠ 10.1.0.7:89", v.run(corner))
			v.follow("v=e1-81")
			v.follow("c1 register")
			require.Equal(v, "n1,10.1.0.7:81", v.run(corner), "those of the selection, though nobody lists it yet")
		})
		check("seven nodes fit", func(v visitor) {
			require.Equal(v, "0",
				v.run(`(p => p.scrollWidth - p.clientWidth)(document.getElementById("timeline-lists"))`))
		})
		check("the page says when there are more nodes", func(v visitor) {
			const hinted = `getComputedStyle(document.getElementById("timeline-lists"), "::before").content
				.includes("more")`
			v.soon("!" + hinted)
			v.resize(400)
			v.soon(hinted)
		})
		check("answers of different age do not disagree", func(v visitor) {
			v.sees("lists", "≈ 10.1.0.7:81")
			v.sees("lists", "≠ 10.1.0.7:82")
			v.sees("lists", "≈ 10.1.0.7:83")
			require.Equal(v, "2", v.run(`document.querySelectorAll("#timeline-lists .differs").length`))
		})
		check("a node that was not asked for a key does not lack it", func(v visitor) {
			v.set("service", "")
			v.sees("lists", "k tea other tea")
		})
		const syncs = "Failed syncs that name it 11.000 s n1 logged distro.sync.failed client=10.1.0.7:89#true " +
			"target=n7 (10.0.0.7:8848) Other failed syncs to n7 13.000 s"
		check("a violation names the last write and failed syncs", func(v visitor) {
			v.sees("details", "The last acknowledged write 8.000 s c1 deregister")
			v.sees("details", syncs)
		})
		check("a write names the nodes that it did not reach", func(v visitor) {
			v.follow("c1 deregister")
			v.sees("details", "No decoded message that names it, sent from 8.000 s to 40.000 s, reached n7.")
			v.sees("details", "Sent before it, arrived after it 3.500 s n1 → n7 Distro 1 changed, arrived at 9.000 s")
			v.sees("details", syncs)
		})
		check("short faults have labels", func(v visitor) {
			v.run(`window.written = {}, document.querySelector("canvas").getContext("2d").fillText =
				(text, x, y) => { written[text] = [x, y] }`)
			v.run(`document.getElementById("timeline-chart").scrollTop = 0`)
			v.follow("Whole run")
			require.Subset(v, evaluate[[]string](v.T, ctx, "Object.keys(written)"),
				[]string{"add n7 to the cluster", "pause n2 briefly"})
			at := evaluate[[]float64](v.T, ctx, `(({left, top}, [x, y]) => [left + x, top + y])(
				document.querySelector("canvas").getBoundingClientRect(), written["add n7 to the cluster"])`)
			require.NoError(v, chromedp.Do(ctx, chromedp.MouseClickXY(at[0]+50, at[1])))
			v.sees("details", "add n7 to the cluster 2.000000 s")
		})
	})
	require.Empty(t, complaints)
}
