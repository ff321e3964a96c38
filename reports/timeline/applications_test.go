package timeline

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/reports/plots"
)

func TestOnlyAPollThatShowsAChangeIsKept(t *testing.T) {
	r := Run{Applications: []plots.Lane{{Node: "consumer1", Faults: []plots.Window{{Label: "isolate consumer1"}}}}}
	for i := range 100 {
		poll := model.Record{
			T: time.Duration(i) * time.Second, Phase: model.Event, Call: model.NodeListed, Client: "observer",
			Node: "n1", Names: []string{"provider1"},
		}
		if 40 <= i && i < 60 {
			poll.Names, poll.Error = nil, fmt.Sprint("timeout ", i)
		}
		r.History.Records = append(r.History.Records, poll)
	}
	got := unpacked(t, r, 1e6)
	require.Empty(t, got.Operations.Columns)
	require.Equal(t, []string{"consumer1"}, got.Applications.Names)
	require.Equal(t, []int64{0, 40e6, 20e6}, got.Applications.Lists.Columns[0])
	require.Len(t, got.Applications.Faults.Columns[0], 1)
}

func TestTheListsOfAConsumerStayWithinTheRoom(t *testing.T) {
	r := Run{Applications: []plots.Lane{{Node: "consumer1"}}}
	for i := range 1000 {
		r.History.Records = append(r.History.Records, model.Record{
			T: time.Duration(i) * time.Second, Phase: model.Event, Call: model.ConsumerListed, Client: "consumer1",
			Names: []string{fmt.Sprint(i * i * i)},
		})
	}
	require.Contains(t, unpacked(t, r, 3000).Partial, "lists of providers")
}
