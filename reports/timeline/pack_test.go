package timeline

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model"
)

// unpacked packs a run, and returns what a browser would read.
func unpacked(t *testing.T, r Run, room int) (got tables) {
	packed, err := Pack(r, room)
	require.NoError(t, err)
	require.LessOrEqual(t, len(packed), room)
	in, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(packed)))
	require.NoError(t, err)
	require.NoError(t, json.NewDecoder(in).Decode(&got))
	return got
}

func TestARunWithManyInstancesKeepsTheServicesInTrouble(t *testing.T) {
	service := func(i int) model.Service {
		return model.Service{Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: fmt.Sprint("s", i)}
	}
	for _, test := range []struct {
		each int
		want []string
	}{
		{maxInstances / 5, []string{"s0", "s1", "s2", "s3", "s4"}},
		{maxInstances / 4, []string{"s0", "s2", "s3", "s4"}},
		{maxInstances / 2, []string{"s3", "s4"}},
		{maxInstances + 1, []string{"s4"}},
	} {
		r := Run{
			Verdicts: []verdict.Verdict{
				{Outcome: verdict.Violated, Evidence: []verdict.Evidence{{Service: new(service(4))}}},
			},
			WrongLists: []*account.Lapse{
				{To: 10, Listing: account.Listing{Service: service(2)}},
				{To: 20, Listing: account.Listing{Service: service(3)}},
			},
		}
		for i := range 5 * test.each {
			client := fmt.Sprint("e", i)
			event := model.Record{Phase: model.Event, Client: client}
			write := event
			write.Service, write.Instance = service(i%5), &model.Instance{Port: i}
			r.History.Records = append(r.History.Records, event, write)
		}
		got := unpacked(t, r, 1e6)
		require.Equal(t, [2]int{len(test.want), 5}, got.Services)
		var names []string
		for _, text := range got.Versions.Columns[1] {
			names = append(names, got.Texts[text])
		}
		require.Equal(t, test.want, slices.Compact(slices.Sorted(slices.Values(names))))
		require.Len(t, got.Operations.Columns[0], 2*test.each*len(test.want), "with their clients' other events")
	}
}

func TestARunTooLargeKeepsWhatIsNearItsViolation(t *testing.T) {
	const violation, room = 4000 * time.Second, 10_000
	r := Run{Verdicts: []verdict.Verdict{{Outcome: verdict.Violated, Evidence: []verdict.Evidence{{T: violation}}}}}
	for i := range 6000 {
		r.History.Records = append(r.History.Records,
			model.Record{T: time.Duration(i) * time.Second, Phase: model.Event, Error: fmt.Sprint(i * i)})
	}
	got := unpacked(t, r, room)
	kept := got.Partial["operations"]
	require.InDelta(t, violation.Microseconds(), (kept[0]+kept[1])/2, 1e6)
	require.Len(t, got.Operations.Columns[0], int((kept[1]-kept[0])/1e6)+1)
	require.Greater(t, len(got.Operations.Columns[0]), 500)
}

func TestAnUnchangedListIsShownAsAPoll(t *testing.T) {
	var r Run
	a, b := model.Service{Namespace: "n", Group: "g", Name: "a"}, model.Service{Namespace: "n", Group: "g", Name: "b"}
	for i, answer := range []model.Record{
		{Service: a, Instances: []model.Instance{{Port: 1}}},
		{Service: b, Instances: []model.Instance{}, Unchanged: []model.Service{a}},
	} {
		asked := model.Record{Client: "o", Op: int64(i + 1), Phase: model.Invoke, Call: model.Observe}
		asked.Service = answer.Service
		answer.Client, answer.Op, answer.Phase, answer.Call = "o", asked.Op, model.OK, model.Observe
		r.History.Records = append(r.History.Records, asked, answer)
	}
	r.Operations = r.History.Operations()
	columns := unpacked(t, r, 1e6).Operations.Columns
	const service, list = 6, 10
	require.Equal(t, []int64{0, 1, 0}, columns[list])
	require.Equal(t, columns[service][0], columns[service][2])
}
