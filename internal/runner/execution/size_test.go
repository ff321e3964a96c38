package execution

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/records"
	"muster/model/run"
	. "muster/scenarios"
)

func TestLargeLoadsGetSeveralMachines(t *testing.T) {
	for _, c := range []struct {
		clients int
		faults  []run.Kind
		want    []string
	}{
		{2000, nil, []string{"clients "}},
		{4001, nil, []string{"clients 1/3", "clients-2 2/3", "clients-3 3/3"}},
		{4000, []run.Kind{run.KindZone}, []string{"clients-n1 ", "clients-n2 "}},
		{4001, []run.Kind{run.KindZone},
			[]string{"clients-n1 1/2", "clients-n1-2 2/2", "clients-n2 1/2", "clients-n2-2 2/2"}},
	} {
		d := Deployment{Cluster: Cluster{Nodes: 2}, Load: model.Load{EphemeralClients: c.clients}, Faults: c.faults}
		var got []string
		for _, m := range d.Workloads() {
			got = append(got, m.Name+" "+m.Part)
			arguments, err := d.WorkloadArguments(m, []string{"n1=a", "n2=b"})
			require.NoError(t, err)
			if m.Part != "" {
				assert.Subset(t, arguments, []string{"--part", m.Part})
			}
		}
		assert.Equal(t, c.want, got)
	}
}

func TestALargeHistoryIsCompressed(t *testing.T) {
	folder, header := run.Folder(t.TempDir()), model.Header{Format: model.HistoryFormat}
	record := model.Record{T: time.Second, Client: "e1", Phase: model.Event, Call: model.ClientSilent}
	output, err := newFileOutput(folder, header)
	require.NoError(t, err)
	require.NoError(t, output.record(record))
	require.NoError(t, output.close())
	header.End = time.Minute
	require.NoError(t, setHistoryEnd(folder, header, 1))
	require.NoFileExists(t, folder.Path(run.HistoryFile))
	history, err := records.Read(folder)
	require.NoError(t, err)
	require.Equal(t, model.History{Header: header, Records: []model.Record{record}}, history)

	continued := run.Folder(t.TempDir())
	fork, err := output.fork(continued, header)
	require.NoError(t, err)
	require.NoError(t, fork.close())
	forked, err := continued.ReadHistory()
	require.NoError(t, err)
	require.Equal(t, history, forked)

	var sealed run.Run
	require.NoError(t, folder.Seal(&sealed))
	require.NoError(t, os.Truncate(folder.Path(run.CompressedHistoryFile), 30))
	require.ErrorContains(t, folder.Intact(sealed), "history.jsonl.gz has changed")
	_, err = records.Read(folder)
	require.ErrorContains(t, err, run.CompressedHistoryFile)
}
