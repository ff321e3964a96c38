package scenarios_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

const tenMinutesWithoutMajority = `
plan:
  - {at: 15s, fault: {kind: partition, sides: [[n1], [n2], [n3]]}}
  - {at: 615s, fault: {kind: heal}}
`

// Each run leaves hundreds of writes with an unknown outcome.
func TestLinearizableIsDecidedAfterALongOutage(t *testing.T) {
	slow.Test(t, "it simulates ten minutes several times")
	t.Parallel()
	for _, c := range []struct {
		name       string
		text       string
		isCampaign bool
	}{
		{name: "http", text: tenMinutesWithoutMajority},
		{name: "grpc", text: "load: {protocol: grpc}" + tenMinutesWithoutMajority},
		{name: "many writers", isCampaign: true,
			text: "load: {persistent_clients: 24, persistent_services: 1}" + tenMinutesWithoutMajority},
		{name: "five nodes, twice", isCampaign: true, text: `
cluster: {nodes: 5}
plan:
  - {at: 15s, fault: {kind: partition, sides: [[n1, n2], [n3, n4], [n5]]}}
  - {at: 315s, fault: {kind: heal}}
  - {at: 345s, fault: {kind: pause, on: [n1, n3, n5]}}
  - {at: 645s, fault: {kind: resume, on: [n1, n3, n5]}}
`},
		{name: "writes time out and take effect", text: `
load: {persistent_clients: 8, persistent_services: 1, timeout: 300ms}
plan:
  - {at: 15s, fault: {kind: slow-disk, on: [n1, n2, n3], delay: 250ms}}
  - {at: 195s, fault: {kind: disk-repair, on: [n1, n2, n3]}}
`},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.isCampaign {
				slow.Campaign(t, "TestLinearizableIsDecidedAfterALongOutage")
			}
			t.Parallel()
			path := filepath.Join(t.TempDir(), "outage.yaml")
			require.NoError(t, os.WriteFile(path, []byte(c.text), 0o600))
			read, err := scenarios.ReadFile(path)
			require.NoError(t, err)
			_, folder := runOnce(t, read[0], 1, trace.None)
			in, _, err := checker.ReadInput(folder)
			require.NoError(t, err)
			judge := func() verdict.Verdict {
				return checker.Judge(t.Context(), in, map[verdict.Property]verdict.Outcome{verdict.Linearizable: ""})[0]
			}

			unknownWrites := 0
			var lists []model.Operation
			for _, o := range in.History.Operations() {
				kind, _ := facts.KindOf(o.Invoked)
				if kind == facts.PersistentWrite && o.Completed.Phase == model.Unknown {
					unknownWrites++
				}
				isAnswered := o.Invoked.Read == model.ReadLinearizable && o.Completed.Phase == model.OK
				if isAnswered && o.Invoked.Service.Name == "persistent-1" && len(o.Completed.Instances) > 0 {
					lists = append(lists, o)
				}
			}
			require.Greater(t, unknownWrites, 100)
			v := judge()
			require.Equal(t, verdict.Holds, v.Outcome, v.String())

			first := lists[0].Completed
			last := lists[len(lists)-1].Completed
			require.Greater(t, last.T-first.T, 3*time.Minute)
			at := slices.IndexFunc(in.History.Records, func(r model.Record) bool {
				return r.Client == last.Client && r.Op == last.Op && r.Phase == model.OK
			})
			in.History.Records[at].Instances = first.Instances
			v = judge()
			require.Equal(t, verdict.Violated, v.Outcome, "the last list is from before the outage: %s", v)
		})
	}
}
