package clients

import (
	"fmt"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/history"
	"muster/model"
)

func crowd() model.Load {
	load := standard()
	load.EphemeralClients, load.EphemeralServices, load.PersistentClients, load.ObserveInterval = 100, 10, 0, 0
	load.OperationsPerSecond = 0
	return load
}

// onBothProtocols runs a test in a bubble, with a stage and a load for each protocol.
func onBothProtocols(t *testing.T, load model.Load, test func(*testing.T, *stage, model.Load)) {
	for _, load.Protocol = range []model.Protocol{model.HTTP, model.GRPC} {
		t.Run(string(load.Protocol), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStage(t)
				connectable(t, s)
				test(t, s, load)
			})
		})
	}
}

func TestACrowdSpreadsItsHeartbeats(t *testing.T) {
	onBothProtocols(t, crowd(), func(t *testing.T, s *stage, load model.Load) {
		perSecond := map[time.Duration]int{}
		for _, o := range s.run(t, load, 7, 17*time.Second).Operations() {
			if o.Invoked.Call == model.Heartbeat {
				perSecond[o.Invoked.T/time.Second]++
			}
		}
		for second := time.Duration(7); second < 17; second++ {
			require.InDelta(t, 20, perSecond[second], 16, "second %d", second)
		}
	})
}

func TestACrowdSpreadsItsRedos(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, load := newStage(t), crowd()
		servers := connectable(t, s)
		s.injections[10*time.Second] = func() { end(servers[0]) }
		load.Protocol = model.GRPC
		seconds := map[time.Duration]bool{}
		for _, o := range s.run(t, load, 7, 15*time.Second).Operations() {
			if o.Invoked.Call == model.Register && o.Invoked.T > 10*time.Second {
				seconds[o.Invoked.T/time.Second] = true
			}
		}
		require.GreaterOrEqual(t, len(seconds), 3)
	})
}

func TestSlowClientsReachTheRate(t *testing.T) {
	for _, c := range []struct {
		clients, each int
		rate          float64
	}{{300, 1, 3}, {45, 1, 1}, {60, 5, 3}} {
		synctest.Test(t, func(t *testing.T) {
			load := crowd()
			load.EphemeralClients, load.InstancesPerClient, load.OperationsPerSecond = c.clients, c.each, c.rate
			load.BeatInterval = 25 * time.Second
			made := -load.EphemeralInstances()
			for _, o := range newStage(t).run(t, load, 7, load.Stop-1).Operations() {
				if isLoad(o) {
					made++
				}
			}
			require.InEpsilon(t, 30*c.rate, made, 0.35, "%+v", c)
		})
	}
}

func TestSeveralInstancesShareTheirClient(t *testing.T) {
	load := crowd()
	load.EphemeralClients, load.InstancesPerClient, load.EphemeralServices, load.Leaving = 3, 3, 4, 1
	load.Silences = []model.Silence{{Client: 1, From: 12 * time.Second, For: 8 * time.Second}}
	onBothProtocols(t, load, func(t *testing.T, s *stage, load model.Load) {
		type owned struct {
			client  string
			service model.Service
		}
		last, addresses := map[owned]model.Record{}, map[string]bool{}
		for _, o := range s.run(t, load, 7, 45*time.Second).Operations() {
			r := o.Invoked
			require.True(t, o.Completed.Phase == model.OK || r.Client == "e1", "%+v", o) // its node may have given up
			if before, again := last[owned{r.Client, r.Service}]; r.Client == "e1" {
				require.False(t, r.T > 12*time.Second && r.T < 20*time.Second, "%+v during the silence", r)
			} else if again {
				require.LessOrEqual(t, r.T-before.T, load.BeatInterval)
			}
			last[owned{r.Client, r.Service}], addresses[r.Instance.Address()] = r, true
		}
		require.Len(t, last, 9)
		require.Len(t, addresses, 9)
		for _, r := range last {
			if r.Client == "e3" {
				require.Equal(t, model.Deregister, r.Call)
			} else {
				require.Equal(t, model.Heartbeat, r.Call)
				require.GreaterOrEqual(t, r.T, 40*time.Second)
			}
		}
	})
}

func TestEachClientIsInOnePart(t *testing.T) {
	load := standard()
	load.Subscribers, load.Scripted = 2, []model.Scripted{{Name: "script", Service: "orders", Node: 1}}
	whole := processOn(1, load)
	names := func(p Process) (names []string) {
		actors, err := p.newActors(history.Discard())
		require.NoError(t, err)
		for _, a := range actors {
			names = append(names, reflect.Indirect(reflect.ValueOf(a)).FieldByName("Name").String())
			a.Close()
		}
		return names
	}
	var all []string
	for number := 1; number <= 3; number++ {
		p := whole
		require.NoError(t, p.Part.Set(fmt.Sprintf("%d/3", number)))
		require.InDelta(t, 5, len(names(p)), 1)
		all = append(all, names(p)...)
	}
	require.ElementsMatch(t, names(whole), all)
	for _, bad := range []string{"", "2", "0/2", "3/2", "1/2x"} {
		require.ErrorContains(t, new(Part).Set(bad), "such as 2/5", bad)
	}
}

func TestTheInstancesOfAConnectionShareItsNamespace(t *testing.T) {
	load := crowd()
	load.EphemeralClients, load.InstancesPerClient, load.EphemeralServices, load.Variety.Scopes = 2, 4, 4, true
	onBothProtocols(t, load, func(t *testing.T, s *stage, load model.Load) {
		services := map[model.Service]bool{}
		for _, o := range s.run(t, load, 7, 10*time.Second).Operations() {
			require.Equal(t, model.OK, o.Completed.Phase, "%+v", o.Completed)
			services[o.Invoked.Service] = true
		}
		require.Len(t, services, 4)
	})
}
