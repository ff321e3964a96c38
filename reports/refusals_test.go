package reports

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"muster/checker/account"
	"muster/model"
	"muster/model/run"
)

// refused makes operations at every given second that all end in the same way.
func refused(invoked model.Record, phase model.Phase, text string, at ...int) []*model.Operation {
	var all []*model.Operation
	for _, second := range at {
		completed := model.Record{Phase: phase, Error: text, T: time.Duration(second) * time.Second}
		all = append(all, &model.Operation{Invoked: invoked, Completed: completed})
	}
	return all
}

func TestRefusalsAreGrouped(t *testing.T) {
	write := model.Record{Call: model.Register, Node: "n1"}
	elsewhere := model.Record{Call: model.Register, Node: "n2"}
	read := model.Record{Call: model.Query, Read: model.ReadLinearizable, Node: "n1"}
	observed := model.Record{Call: model.Observe, Node: "n1"}
	const why = "dial tcp 10.0.0.1:8848: connect: connection refused"
	operations := slices.Concat(
		refused(write, model.Fail, why, 9, 4), refused(write, model.OK, "", 5), refused(observed, model.Fail, why, 5),
		refused(read, model.Fail, why, 3), refused(elsewhere, model.Fail, why, 6, 7, 8),
		refused(write, model.Unknown, why, 2),
	)
	const text = "dial tcp …: connect: connection refused"
	require.Equal(t, []refusal{
		{"n2", "persistent write", "failed", "bad", text, 3, 6 * time.Second, 8 * time.Second},
		{"n1", "persistent write", "failed", "bad", text, 2, 4 * time.Second, 9 * time.Second},
		{"n1", "persistent write", "unknown", "unsure", text, 1, 2 * time.Second, 2 * time.Second},
		{"n1", "linearizable read", "failed", "bad", text, 1, 3 * time.Second, 3 * time.Second},
	}, refusalsOf(account.Design{}, operations))
	require.Empty(t, refusalsOf(account.Design{}, refused(write, model.OK, "", 1, 2)))
}

func TestCutsSpareClients(t *testing.T) {
	injection := func(kind run.Kind, machines ...string) run.Injection {
		return run.Injection{Kind: kind, Machines: machines}
	}
	skipped := injection(run.KindIsolate, "n1")
	skipped.Skipped = "this stage cannot"
	for name, test := range map[string]struct {
		injections []run.Injection
		want       bool
	}{
		"no fault":    {nil, false},
		"no cut":      {[]run.Injection{injection(run.KindCrash, "n1"), injection(run.KindHeal)}, false},
		"a node":      {[]run.Injection{injection(run.KindIsolate, "n1"), injection(run.KindHeal)}, true},
		"two sides":   {[]run.Injection{injection(run.KindPartition, "n1", "n2", "n3")}, true},
		"the clients": {[]run.Injection{injection(run.KindIsolate, "clients")}, false},
		"a node, and later the clients": {
			[]run.Injection{injection(run.KindIsolate, "n1"), injection(run.KindPartition, "n1", "clients")}, false,
		},
		"a cut that was not made": {[]run.Injection{skipped}, false},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, test.want, cutsSpareClients(newFixture(1).run(), run.Plan{Injections: test.injections}))
		})
	}
}

// refusing changes every record of a fixture's history that says how an operation failed, and rewrites the page.
func refusing(t *testing.T, change func(number int, completed *model.Record)) (*shownRun, *html.Node) {
	t.Helper()
	folder := newFixture(1).write(t, run.Folder(t.TempDir()))
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	number := 0
	for i := range history.Records {
		if r := &history.Records[i]; r.Call != model.Observe && (r.Phase == model.Fail || r.Phase == model.Unknown) {
			change(number, r)
			number++
		}
	}
	var text bytes.Buffer
	require.NoError(t, model.WriteHistory(&text, history))
	require.NoError(t, folder.WriteFile(run.HistoryFile, text.Bytes()))
	require.NoError(t, WriteRun(t.Context(), folder))
	_, root := parsePage(t, folder.Path(run.ReportFile))
	s, err := readShownRun(t.Context(), folder)
	require.NoError(t, err)
	return s, root
}

func TestRunPageSaysWhatClientsWereRefused(t *testing.T) {
	s, root := refusing(t, func(_ int, r *model.Record) {
		r.Error = `POST /instance: status 500: "Server failed, caused: Post \"http://10.0.0.2:8848/nacos\""`
	})
	section := textOf(byID(t, root, "refusals"))
	require.Contains(t, section, "unknown status 500: Server failed, caused: Post …")
	require.NotContains(t, section, "Not shown")
	require.Contains(t, textOf(byID(t, root, "clients-stay")), "can always reach every node")

	counted := 0
	for _, o := range s.Figures.Operations {
		counted += o.Failed + o.Unknown
	}
	require.Positive(t, counted)
	require.Equal(t, counted, s.refusals().Total, "as many as the figures count")
	require.Contains(t, section, fmt.Sprintf("%d operations did not succeed", counted))
}

func TestManyRefusalsAreCutShort(t *testing.T) {
	s, root := refusing(t, func(number int, r *model.Record) {
		r.Error = "cause " + string(rune('a'+number%26))
	})
	shown := s.refusals()
	require.Len(t, shown.Rows, refusalsShown)
	require.Positive(t, shown.RowsLeftOut)
	left := shown.Total
	for _, row := range shown.Rows {
		left -= row.Count
	}
	require.Equal(t, left, shown.LeftOut)
	require.Contains(t, textOf(byID(t, root, "refusals")),
		fmt.Sprintf("Not shown: %d more rows, with %d operations.", shown.RowsLeftOut, shown.LeftOut))
}

func TestNothingRefusedIsNotShown(t *testing.T) {
	_, root := refusing(t, func(_ int, r *model.Record) { r.Phase, r.Error = model.OK, "" })
	require.Empty(t, elements(root, func(n *html.Node) bool {
		return attribute(n, "id") == "refusals" || attribute(n, "id") == "clients-stay"
	}))
}
