package scenarios

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/records"
	"muster/model/run"
)

func TestBoundsOnSize(t *testing.T) {
	const (
		large = "ephemeral_clients: 10000, ephemeral_services: 250, subscribers: 500, observe_interval: 5s"
		kill  = "plan: [{at: 35s, fault: {kind: kill, on: [leader]}}]\nlasts: 75s"
	)
	for _, c := range []struct{ load, rest, want string }{
		{large + ", instances_per_client: 5", kill, ""},
		{large + ", instances_per_client: 5, protocol: grpc", kill, ""},
		{"ephemeral_clients: 10000, instances_per_client: 5, subscribers: 500", kill, ""},
		{"ephemeral_clients: 2, instances_per_client: 7", kill, ""},
		{"ephemeral_clients: 2, ephemeral_services: 3, instances_per_client: 4", kill,
			"it must be at most ephemeral_services, 3"},
		{large + ", instances_per_client: 101", kill, "instances_per_client must be at most 100"},
		{large + ", instances_per_client: 100", kill, "load.heartbeat_interval: the load asks for"},
		{"ephemeral_clients: 5001, ephemeral_services: 1", kill,
			"load.ephemeral_services: a service would have 5001 instances; the limit is 5000"},
		{large + ", persistent_clients: 10000, protocol: grpc", kill, "on one node"},
		{"ephemeral_clients: 4000, ephemeral_services: 1, subscribers: 1000", kill, "load.subscribers: the run would"},
		{large + ", instances_per_client: 5", "cluster: {nodes: 51}\n" + kill, "for its machines"},
		{large + ", operations_per_second: 50000", kill, "load.operations_per_second: the run would need about"},
		{large, "lasts: 45m", "for its history"},
		{"ephemeral_clients: 10000, observe_interval: 1m", "lasts: 45m", "of memory to be judged"},
		{large + ", instances_per_client: 5", "plan: [{at: 9s, fault: {kind: kill, on: [all]}}]\nlasts: 75s",
			"plan: the run would need"},
	} {
		_, err := decodeFile("own.yaml", fmt.Appendf(nil, "load: {%s}\n%s", c.load, c.rest))
		if c.want == "" {
			assert.NoError(t, err, c.load)
		} else {
			assert.ErrorContains(t, err, c.want, c.load)
		}
	}
}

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
