package checker

import (
	"context"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// FuzzJudge has all checkers judge garbage: none may panic, whatever a file says.
func FuzzJudge(f *testing.F) {
	for seed := range uint64(200) {
		f.Add(seed, uint16(10+seed%60))
	}
	f.Fuzz(func(t *testing.T, seed uint64, length uint16) {
		in := garbage(rand.New(rand.NewPCG(seed, 3)), int(length%500))
		expected := map[Property]Outcome{"nonsense": Holds}
		for _, property := range Properties {
			expected[property] = Holds
		}
		for _, verdict := range Judge(context.Background(), in, expected) {
			require.NotContains(t, verdict.Reason, "the checker itself failed")
			require.NotEmpty(t, verdict.Reason)
		}
		Measure(in)
	})
}

// garbage returns a run in which nothing fits together.
func garbage(random *rand.Rand, length int) Input {
	pick := func(n int) string { return strconv.Itoa(random.IntN(n)) }
	moment := func() time.Duration {
		switch random.IntN(30) {
		case 0:
			return -time.Duration(random.Int64())
		case 1:
			return time.Duration(random.Int64())
		}
		return time.Duration(random.Int64N(int64(2 * time.Minute)))
	}
	calls := []model.Call{
		model.Register, model.Deregister, model.Update, model.Heartbeat, model.Query, model.Observe, model.ClientSilent,
		model.ClientResumed, model.ClientStopped, "", "?",
	}
	phases := []model.Phase{
		model.Invoke, model.Invoke, model.OK, model.OK, model.Fail, model.Unknown, model.Event, "", "?",
	}
	in := Input{
		Bounds: history.Bounds{Converge: time.Duration(random.Int64N(int64(time.Minute)))},
		Sometimes: []history.Condition{
			history.LeaderChanged, history.ViewsDiffered, "?",
		},
	}
	in.History.Header.Nodes = []string{"0", "1", "2"}[:random.IntN(4)]
	for range length {
		r := model.Record{
			T: moment(), Client: pick(3), Op: int64(random.IntN(length)), Phase: phases[random.IntN(len(phases))],
			Call: calls[random.IntN(len(calls))],
			Node: pick(4), Ephemeral: random.IntN(2) == 0, Service: model.Service{Name: pick(2)},
			Read: model.ReadMode(pick(2)),
		}
		if random.IntN(2) == 0 {
			i := instance(random.IntN(3), pick(3))
			i.Healthy, i.Enabled = random.IntN(2) == 0, random.IntN(5) > 0
			r.Instance = &i
			r.Instances = []model.Instance{i, instance(random.IntN(3), pick(3))}
		}
		in.History.Records = append(in.History.Records, r)
	}
	kinds := []run.Kind{
		"isolate", run.KindCrash, run.KindClockOffset, run.KindHeal, run.KindAddNode,
		run.KindRemoveNode, run.KindReplaceNode, "",
	}
	for range random.IntN(4) {
		s := newSketch("", true, 1).fault(kinds[random.IntN(len(kinds))], 0, 0).in.Plan.Injections[0]
		s.At, s.Until, s.Machines = moment(), moment(), []string{pick(3), pick(3)}[:random.IntN(3)]
		in.Plan.Injections = append(in.Plan.Injections, s)
	}
	for range random.IntN(6) {
		in.Events = append(in.Events, newSketch("", true, 1).
			logs(float64(random.IntN(100)), pick(3), "raft.state", map[string]any{"state": "leader"}).in.Events...)
	}
	in.Run = in.Run.Upgraded(in.History)
	return in
}
