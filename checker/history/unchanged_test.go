package history

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestAnUnchangedListIsSeenAgain(t *testing.T) {
	a, b, never := model.Service{Name: "a"}, model.Service{Name: "b"}, model.Service{Name: "never listed"}
	var h model.History
	poll := func(node string, service model.Service, port int, unchanged ...model.Service) {
		number := len(h.Records) / 2
		r := model.Record{
			T: time.Duration(number) * time.Second, Client: "observer-" + node, Op: int64(number), Phase: model.Invoke,
			Call: model.Observe, Node: node, Service: service, Ephemeral: true,
		}
		h.Records = append(h.Records, r)
		r.T, r.Phase = r.T+time.Millisecond, model.OK
		r.Instances, r.Unchanged = []model.Instance{{Port: port}}, unchanged
		h.Records = append(h.Records, r)
	}
	poll("n1", a, 1)
	poll("n1", a, 2)
	poll("n2", a, 3)
	poll("n1", b, 4, a, never)

	views := Input{History: h}.Indexed().Record(true).Views
	require.Len(t, views, 5)
	want := *views[1]
	want.Op, want.Asked, want.Answered = 3, 3*time.Second, 3*time.Second+time.Millisecond
	require.Equal(t, want, *views[4])
}
