package reports

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/run"
)

var orders = model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}

// answered returns the records of an operation that succeeded.
func answered(asked, answer model.Record, took time.Duration) []model.Record {
	asked.Phase = model.Invoke
	answer.T, answer.Client, answer.Op, answer.Phase = asked.T+took, asked.Client, asked.Op, model.OK
	return []model.Record{asked, answer}
}

// droppedInstance writes a run in which c1 registers an instance at n1 at 5 s. It reaches n2, which drops it at 20 s
// on a message from n3. n3 never lists it. In the end c2 writes a key and reads it.
func droppedInstance(t *testing.T) run.Folder {
	f := newFixture(1)
	f.verdicts = []verdict.Verdict{{Property: verdict.NoLoss, Outcome: verdict.Violated, Evidence: []verdict.Evidence{
		{T: 30 * time.Second, Text: "n2 lacks it", Service: &orders, Instance: "10.1.0.7:80#DEFAULT"},
	}}}
	folder := f.write(t, run.Folder(t.TempDir()))
	instance := model.Instance{
		IP: "10.1.0.7", Port: 80, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true,
		Metadata: map[string]string{"v": "<b>1</b>"},
	}
	h := model.History{Header: model.Header{Format: model.HistoryFormat}}
	add := func(second int, asked, answer model.Record) {
		asked.T, asked.Op = time.Duration(second)*time.Second, int64(second)
		h.Records = append(h.Records, answered(asked, answer, 0)...)
	}
	add(5, model.Record{Client: "c1", Call: model.Register, Node: "n1", Service: orders, Instance: &instance},
		model.Record{})
	add(6, model.Record{Client: "c1", Call: model.Heartbeat, Node: "n1", Service: orders, Instance: &instance},
		model.Record{})
	h.Records = append(h.Records,
		model.Record{T: 6 * time.Second, Client: "c1", Phase: model.Event, Call: model.ClientSilent})
	for second := 6; second < 50; second++ {
		for _, node := range fixtureNodes {
			answer := model.Record{Instances: []model.Instance{}}
			if node == "n1" || node == "n2" && second < 20 {
				answer.Instances = append(answer.Instances, instance)
			}
			add(second, model.Record{Client: "o-" + node, Call: model.Observe, Node: node, Service: orders}, answer)
		}
	}
	add(50, model.Record{Client: "c2", Call: model.Put, Node: "n1", Data: &kv.Data{Key: "k", Value: "tea"}},
		model.Record{})
	add(51, model.Record{Client: "c2", Call: model.Get, Data: &kv.Data{Key: "k"}},
		model.Record{Data: &kv.Data{Entries: []kv.Entry{{Key: "k", Value: "tea", Revision: 4}}}})
	var history bytes.Buffer
	require.NoError(t, model.WriteHistory(&history, h))
	require.NoError(t, folder.WriteFile(run.HistoryFile, history.Bytes()))
	distroMessage := func(ms int, from, summary string) run.Message {
		at := time.Duration(ms) * time.Millisecond
		return run.Message{
			Sent: at, Arrived: at + time.Millisecond, From: from, To: "n2", Protocol: "Distro", Exchange: ms,
			Summary: summary, Body: `{"revision":12}`, About: []string{"orders 10.1.0.7:80"},
		}
	}
	require.NoError(t, folder.WriteMessages(run.Messages{
		TraceHash: f.run().TraceHash, Until: lasted,
		Messages: []run.Message{distroMessage(5500, "n1", "1 changed"), distroMessage(19500, "n3", "1 removed")},
	}))
	return folder
}

func TestAnExpectedLossIsShownAsAViolation(t *testing.T) {
	f := newFixture(1)
	f.verdicts, f.change = f.verdicts[:2], func(r *run.Run) { r.Expect = nil }
	_, text, root := reportOf(t, f)
	require.Contains(t, text, `<h1 class="result bad">As expected: local-reads-linearizable is violated`)
	require.Equal(t, "verdict bad", attribute(byID(t, root, "verdict-local-reads-linearizable"), "class"))
}
