package applications

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestAnUnchangedListShowsThatASubscriberHasCaughtUp(t *testing.T) {
	a, b := model.Service{Name: "a"}, model.Service{Name: "b"}
	listed := []model.Instance{{IP: "10.1.0.1"}}
	var own OwnClients
	for second, r := range []model.Record{
		{Call: model.Pushed, Client: "s1", Service: a},
		{Call: model.Observe, Service: a, Instances: listed},
		{Call: model.Pushed, Client: "s1", Service: a, Instances: listed},
		{Call: model.Observe, Service: b, Unchanged: []model.Service{a}},
	} {
		r.T, r.Phase, r.Ephemeral = time.Duration(second)*time.Second, model.OK, true
		own.apply(r)
	}
	require.False(t, own.subscriberIsBehind(time.Hour))
	require.Equal(t, 3*time.Second, own.ListedAt)
}
