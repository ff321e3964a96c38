package difference

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/kv"
)

var orders = model.Service{Namespace: "public", Group: "g", Name: "orders"}

func instances(numbers ...int) []model.Instance {
	all := []model.Instance{}
	for _, n := range numbers {
		all = append(all, model.Instance{IP: fmt.Sprint("10.1.0.", n), Port: 80, Healthy: true, Ephemeral: true})
	}
	return all
}

// call returns a list at a second, answered 1 ms later, after edit has changed the answer.
func call(client string, second int, edit func(*model.Record)) []model.Record {
	asked := model.Record{
		T: time.Duration(second) * time.Second, Client: client, Op: int64(second), Phase: model.Invoke,
		Call: model.Query, Node: "n1", Service: orders,
	}
	answer := asked
	answer.T, answer.Phase, answer.Status, answer.Instances = asked.T+time.Millisecond, model.OK, 200, instances(1, 2)
	if edit != nil {
		edit(&answer)
	}
	return []model.Record{asked, answer}
}

func push(second int, listed ...int) []model.Record {
	return []model.Record{{
		T: time.Duration(second) * time.Second, Client: "s1", Phase: model.Event, Call: model.Pushed, Node: "n1",
		Service: orders, Instances: instances(listed...),
	}}
}

func history(parts ...[]model.Record) model.History {
	h := model.History{Header: model.Header{End: time.Minute}, Records: slices.Concat(parts...)}
	slices.SortStableFunc(h.Records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	return h
}

func TestDifferingResponses(t *testing.T) {
	entries := func(last string) func(*model.Record) {
		return func(r *model.Record) { r.Data = &kv.Data{Entries: []kv.Entry{{Key: "a"}, {Key: "b", Value: last}}} }
	}
	refused := func(r *model.Record) { r.Phase, r.Status, r.Instances, r.Error = model.Fail, 503, nil, "no leader" }
	for _, c := range []struct {
		base, changed func(*model.Record)
		want          string
	}{
		{nil, func(r *model.Record) { r.Instances = instances(2, 1) }, ""},
		{nil, func(r *model.Record) { r.T += Noticeable - 1 }, ""},
		{nil, func(r *model.Record) { r.T += time.Second }, "a list comes later|after 0.001 s|after 1.001 s"},
		{nil, func(r *model.Record) { r.Instances = instances(2) },
			"a list lacks an ephemeral instance|2 instances, with 10.1.0.1:80|1 instance, without 10.1.0.1:80"},
		{nil, func(r *model.Record) { r.Instances = instances(1, 2, 3) },
			"a list has an ephemeral instance that the base lacks|" +
				"2 instances, without 10.1.0.3:80|3 instances, with 10.1.0.3:80"},
		{nil, func(r *model.Record) { r.Instances = instances(1, 2, 2) },
			"a list has an ephemeral instance that the base lacks|" +
				"2 instances|3 instances, with 10.1.0.2:80 twice"},
		{nil, func(r *model.Record) { r.Instances[1].Healthy = false },
			`a list differs in "healthy" of an ephemeral instance|` +
				`10.1.0.2:80 has healthy true|10.1.0.2:80 has healthy false`},
		{nil, refused, "a list is a failure|success, 2 instances|failure, status 503, no leader"},
		{refused, nil, "a list is no longer a failure|failure, status 503, no leader|success, 2 instances"},
		{entries("1"), entries("2"), `a list differs in "data.entries"|` +
			`after 1 equal, data.entries [{"key":"b","value":"1"}]|` +
			`after 1 equal, data.entries [{"key":"b","value":"2"}]`},
	} {
		var got string
		for _, a := range Answers(history(call("c1", 5, c.base)), history(call("c1", 5, c.changed))) {
			got += a.Kind + "|" + a.Base + "|" + a.Changed
			require.Equal(t, "c1 at n1: list public/g/orders", a.Request)
			require.Equal(t, 5001*time.Millisecond, a.At)
		}
		require.Equal(t, c.want, got)
	}
}

func TestDifferingStreams(t *testing.T) {
	empty := func(r *model.Record) { r.Instances = instances() }
	carts := model.Service{Namespace: "public", Group: "g", Name: "carts"}
	poll := func(second int, service model.Service, unchanged ...model.Service) []model.Record {
		records := call("o1", second, func(r *model.Record) { r.Unchanged = unchanged })
		for i := range records {
			records[i].Call, records[i].Service = model.Observe, service
		}
		return records
	}
	emptied := poll(2, orders)
	emptied[0].Op, emptied[1].Op, emptied[1].Instances = 3, 3, instances()
	for name, c := range map[string]struct {
		base, changed model.History
		want          []string
	}{
		"a lost push does not misalign the later ones": {
			history(push(1, 1), push(2, 1, 2), push(3, 2)), history(push(1, 1), push(3, 2)),
			[]string{"2s a push is missing: nothing until 3.000 s"},
		},
		"a late push":   {history(push(1, 1)), history(push(9, 1)), []string{"1s a push comes later: at 9.000 s"}},
		"an extra push": {history(), history(push(4, 1)), []string{"4s a push is new: 1 instance"}},
		"a push that the end of the run cuts off": {history(push(60, 1)), history(), nil},
		"a client falls behind, and catches up": {
			history(call("c1", 1, nil), call("c1", 4, nil)), history(call("c1", 2, empty), call("c1", 4, empty)),
			[]string{
				"1s a client's next request comes later: sent at 2.000 s",
				"4.001s a list lacks an ephemeral instance: 0 instances, without 10.1.0.1:80",
			},
		},
		"a list has changed in one run only": {
			history(poll(1, orders), poll(2, carts, orders)),
			history(poll(1, orders), poll(2, carts), emptied),
			[]string{"2.001s a list lacks an ephemeral instance: 0 instances, without 10.1.0.1:80"},
		},
		"a node exits": {
			history(push(9, 1)), model.History{Header: model.Header{End: 5 * time.Second}},
			[]string{"5s the run's end comes earlier: ends at 5.000 s"},
		},
	} {
		var got []string
		for _, a := range Answers(c.base, c.changed) {
			got = append(got, fmt.Sprintf("%v %s: %s", a.At, a.Kind, a.Changed))
		}
		require.Equal(t, c.want, got, name)
	}
}

// Small shifts and other orders of a list are never a difference, and hide no real one.
func TestOnlyTheMutatedAnswerDiffers(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		var base, shifted [][]model.Record
		for second := 1; second < 50; second++ {
			listed := random.Perm(6)[:1+random.IntN(5)]
			part := func() []model.Record {
				random.Shuffle(len(listed), func(i, j int) { listed[i], listed[j] = listed[j], listed[i] })
				if second%3 == 0 {
					return push(second, listed...)
				}
				client := fmt.Sprint("c", second%3)
				return call(client, second, func(r *model.Record) { r.Instances = instances(listed...) })
			}
			base, shifted = append(base, part()), append(shifted, part())
			shift := time.Duration(0)
			for i := range shifted[second-1] {
				shift += 1 + time.Duration(random.Int64N(int64(Noticeable/2-1)))
				shifted[second-1][i].T += shift
			}
		}
		require.Equal(t, -1, FirstRecord(history(base...).Records, history(base...).Records))
		require.Equal(t, 0, FirstRecord(history(base...).Records, history(shifted...).Records))
		require.Empty(t, Answers(history(base...), history(shifted...)), "seed %d", seed)

		at := random.IntN(len(shifted))
		answer := &shifted[at][len(shifted[at])-1]
		[]func(){
			func() { answer.Instances = answer.Instances[1:] },
			func() { answer.Instances[0].Weight++ },
			func() { answer.Instances[0].Metadata = map[string]string{"a": "b"} },
			func() { answer.Status++ },
			func() { answer.T += 2 * Noticeable },
		}[random.IntN(5)]()
		for _, both := range [][2][][]model.Record{{base, shifted}, {shifted, base}} {
			found := Answers(history(both[0]...), history(both[1]...))
			require.Len(t, found, 1, "seed %d", seed)
			require.Equal(t, base[at][len(base[at])-1].T, found[0].At)
			require.NotEqual(t, found[0].Base, found[0].Changed)
			require.True(t, found[0].Recurs(found))
		}
	}
}
