package simtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/simtest/simtestcore"
)

// shop is a registry with two providers and a consumer.
type shop struct {
	*Registry
	Service
}

// bootShop gives the providers and the consumer one more flag each, and lets them start.
func bootShop(w *World, provider string, consumer ...string) shop {
	nacos := w.Nacos(1)
	shops := w.Cluster(2, listed, "-nacos", nacos.Endpoints(), "-register", "{ip}", provider)
	front := w.Boot("front", listed, append([]string{"-nacos", nacos.Endpoints()}, consumer...)...)
	w.Run(5 * time.Second)
	return shop{nacos, Service{
		Name: "shop", Providers: shops.Machines(), Consumers: []*Machine{front}, Log: "providers:",
	}}
}

// folderOf writes an execution's run folder, and reads its run, its history and its impacts.
func folderOf(t *testing.T, r simtestcore.Result) (run.Run, []model.Record, map[verdict.Property]float64) {
	folder := run.Folder(t.TempDir())
	require.NoError(t, r.WriteFolder(folder, t.Name(), "go test"))
	record, err := folder.ReadRun()
	require.NoError(t, err)
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	require.True(t, slices.IsSortedFunc(history.Records, func(a, b model.Record) int { return int(a.T - b.T) }))
	var figures measure.Figures
	require.NoError(t, folder.ReadJSON(run.FiguresFile, &figures))
	seconds := map[verdict.Property]float64{}
	for _, i := range figures.Impacts {
		seconds[i.Name] = i.Value / 1000
	}
	require.Contains(t, seconds, verdict.Property("dead_listed"))
	require.Contains(t, seconds, verdict.Property("live_missing"))
	return record, history.Records, seconds
}

// statusesOf returns the changes of a program's status in the events of a service.
func statusesOf(records []model.Record, service, machine string) (calls []model.Call) {
	for _, r := range records {
		if r.Service.Name == service && r.Client == machine && r.Call != model.ConsumerListed {
			calls = append(calls, r.Call)
		}
	}
	return calls
}

func rolesOf(r run.Run) map[string]string {
	roles := map[string]string{}
	for _, m := range r.Machines {
		roles[m.Name] = m.Role
	}
	return roles
}

func TestRecoversBlamesAStuckConsumer(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	r, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
		s := bootShop(w, "", "-fragile", "-deadlock")
		s.Providers[0].Pause()
		s.Providers[0].Resume()
		w.Isolate("front")
		w.Run(10 * time.Second)
		w.Heal()
		s.Recovers(30*time.Second, s.Service)
	})
	require.Len(t, r.Failures(), 1, log)
	v := r.Failures()[0]
	require.Equal(t, []any{verdict.Pushed, verdict.CauseStale, verdict.Stuck, verdict.ConsumerLibrary},
		[]any{v.Property, v.Cause, v.Incidents[0].Kind, v.Incidents[0].AtFault})
	require.Contains(t, v.Incidents[0].Blocked, "Blocked for good: 1 goroutine in sync.Mutex.Lock at ")
	require.Contains(t, log, "main.lockTwice")
	require.NotContains(t, log, "discovery: ")

	record, history, seconds := folderOf(t, r)
	require.Equal(t, map[string]string{
		"test": "workload", "nacos1": "node", "n1": "provider", "n2": "provider", "front": "consumer",
	}, rolesOf(record))
	require.NotNil(t, record.ApplicationBlockage)
	require.Equal(t,
		[]model.Call{model.ProviderStarted, model.ProgramPaused, model.ProgramResumed, model.ProgramStopped},
		statusesOf(history, "shop", "n1"))
	require.InDelta(t, 48, seconds["dead_listed"], 5, "the lease, and the limit")

	// The failure offers the life of the dead provider, and the run folder has it.
	folder := run.Folder(t.TempDir())
	require.NoError(t, r.WriteFolder(folder, t.Name(), "go test"))
	require.Equal(t, "muster trace f --instance n1", r.Brief().TraceRow("f").Text)
	in, _, err := checker.ReadInput(folder)
	require.NoError(t, err)
	lives, faults := checker.Lives(in)
	found, err := lives.Find("n1")
	require.NoError(t, err)
	require.Regexp(t, "front lists it.*n1 was paused.*n1 was stopped.*nacos1 does not list it",
		fmt.Sprint(lives.Of(found[0], faults)))
}

func TestRecoversWithSeveralServices(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	r, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
		s := bootShop(w, "-consumes")
		w.Boot("other", listed, "-after=1h")
		stock := w.Cluster(1, listed, "-nacos", s.Endpoints(), "-register", "{ip}", "-service=stock", "-consumes")
		s.Consumers = slices.Concat(s.Consumers, s.Providers, stock.Machines())
		h := NewHistory(w, Counters)
		require.NoError(w, h.Increment(w.Client, "k", func() error { return nil }))
		s.Recovers(30*time.Second, s.Service)
		s.Recovers(10*time.Second, Service{Name: "stock", Providers: stock.Machines()})
		s.Recovers(30*time.Second, s.Service)
		_, err := h.Count(w.Client, "k", func() (int64, error) { return 1, nil })
		require.NoError(w, err)
	})
	require.Empty(t, r.Failures(), log)
	record, history, seconds := folderOf(t, r)
	require.Equal(t, map[string]string{
		"test": "workload", "nacos1": "node", "other": "node", "front": "consumer",
		"n1": "provider", "n2": "provider", "n3": "provider",
	}, rolesOf(record))
	require.Equal(t, []model.Call{model.ConsumerStarted, model.ProviderStarted}, statusesOf(history, "shop", "n2"))
	require.Equal(t, []model.Call{model.ProviderStarted}, statusesOf(history, "stock", "n3"))
	require.Len(t, model.History{Records: history}.Operations(), 2)
	require.InDelta(t, 19, seconds["dead_listed"], 6)
	require.Less(t, seconds["live_missing"], 7.0)
}

// Between two calls nobody asks a consumer for its list, so its last response must not count for that time.
func TestRecoversMeasuresOnlyWhatItHasPolled(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	r, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
		s := bootShop(w, "")
		s.Log, s.URL = "", "/list"
		w.Run(2 * time.Minute)
		s.Recovers(30*time.Second, s.Service)
		s.Providers[1].Kill()
		w.Run(2 * time.Minute)
		s.Providers[1].Restart()
		s.Recovers(30*time.Second, s.Service)
	})
	require.Empty(t, r.Failures(), log)
	_, _, seconds := folderOf(t, r)
	require.InDelta(t, 19, seconds["dead_listed"], 6)
	require.Less(t, seconds["live_missing"], 7.0)
}

func TestRecoversAtTheEdges(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	alone := func(d time.Duration) func(*World) {
		return func(w *World) {
			s := bootShop(w, "-after=14.5s")
			s.Consumers = nil
			began := w.Now()
			s.Recovers(d, s.Service)
			require.InDelta(w, d.Seconds(), (w.Now() - began).Seconds(), 0.1)
		}
	}
	for name, test := range map[string]struct {
		f    func(*World)
		want string // in the log
		fail bool
	}{
		"listed just in time":  {f: alone(10400 * time.Millisecond), want: "dead_listed not measured"},
		"listed just too late": {f: alone(9 * time.Second), want: "n1 ran without being listed", fail: true},
		"the lease is longer": {want: "nacos still lists n1 5s after n1 was killed, so the", f: func(w *World) {
			s := bootShop(w, "")
			s.Recovers(5*time.Second, s.Service)
		}},
		"a fault remains": {fail: true, want: "n2 ran without being listed for more than 30 s", f: func(w *World) {
			s := bootShop(w, "")
			w.Isolate("n2")
			s.Recovers(30*time.Second, s.Service)
		}},
		"no node runs": {fail: true, want: "no node of nacos is running", f: func(w *World) {
			s := bootShop(w, "")
			s.Machines()[0].Kill()
			s.Recovers(5*time.Second, s.Service)
		}},
		"a provider has moved": {fail: true, want: "front had n2, but nacos1 listed n1 and n2", f: func(w *World) {
			s := bootShop(w, "", "-fragile")
			w.Isolate("front")
			w.Run(10 * time.Second)
			w.Heal()
			s.Providers[0].Kill()
			w.Inject(scenarios.Fault{Kind: run.KindMove, On: scenarios.Side("n1")})
			s.Providers[0].Kill()
			s.Providers[0].Restart("-nacos", s.Endpoints(), "-register", s.Providers[0].ip())
			s.Recovers(10*time.Second, s.Service)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			r, log := execute(t, simtestcore.Case{Seed: 1}, test.f)
			require.Equal(t, test.fail, r.Failed(), log)
			require.Contains(t, log, test.want)
		})
	}
}
