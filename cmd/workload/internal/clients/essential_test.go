package clients

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client/clienttest"
)

func TestEveryLoadWritesAndDeregisters(t *testing.T) {
	const length = time.Minute
	for name, change := range map[string]func(*model.Load){
		"mostly reads":     func(l *model.Load) { l.ReadShare = 0.95 },
		"only reads":       func(l *model.Load) { l.ReadShare = 1 },
		"never stops":      func(l *model.Load) { l.ReadShare, l.Stop = 1, 0 },
		"a low rate":       func(l *model.Load) { l.OperationsPerSecond = 0.001 },
		"quick heartbeats": func(l *model.Load) { l.BeatInterval = time.Second },
		"one of each": func(l *model.Load) {
			l.EphemeralClients, l.PersistentClients, l.Stop = 1, 1, 45*time.Second
		},
		"one, and an early stop": func(l *model.Load) { l.EphemeralClients, l.Stop = 1, 30*time.Second },
		"one, silent early": func(l *model.Load) {
			l.EphemeralClients, l.Stop = 1, 55*time.Second
			l.Silences = []model.Silence{{Client: 1, From: 15 * time.Second, For: 10 * time.Second}}
		},
		"one, silent late": func(l *model.Load) {
			l.EphemeralClients, l.Stop = 1, 45*time.Second
			l.Silences = []model.Silence{{Client: 1, From: 30 * time.Second, For: 10 * time.Second}}
		},
		"all silent for a while": func(l *model.Load) {
			l.EphemeralClients, l.Stop = 2, 50*time.Second
			l.Silences = []model.Silence{
				{Client: 1, From: 10 * time.Second, For: 5 * time.Second},
				{Client: 2, From: 55 * time.Second, For: time.Minute},
			}
		},
		"many clients": func(l *model.Load) { l.EphemeralClients, l.PersistentClients = 30, 30 },
		"the last is silent": func(l *model.Load) {
			l.ReadShare, l.Silences = 1, []model.Silence{{Client: 3, From: time.Second}, {Client: 4, From: time.Second}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				load := standard()
				load.OperationsPerSecond, load.ObserveInterval = 5, 0
				change(&load)
				writes, updates, reads, longest := 0, 0, 0, time.Duration(0)
				gone := map[string]time.Duration{}
				for _, o := range newStage(t).run(t, load, 7, length).Operations() {
					switch i := o.Invoked; {
					case !i.Ephemeral && isWrite(o):
						writes++
					case !i.Ephemeral && writes > 0:
						reads++
					case i.Call == model.Update:
						updates++
					case i.Call == model.Deregister:
						gone[i.Client] = i.T
					case i.Call == model.Register && gone[i.Client] > 0:
						longest = max(longest, i.T-gone[i.Client])
						delete(gone, i.Client)
					}
				}
				for _, since := range gone {
					longest = max(longest, length-since)
				}
				require.GreaterOrEqual(t, writes, openingWrites)
				require.Positive(t, reads)
				if load.ReadShare == 1 && len(load.Silences) == 0 {
					require.Equal(t, openingWrites, updates)
				}
				require.GreaterOrEqual(t, longest, absentFor)
				for _, silence := range load.Silences {
					require.NotContains(t, gone, fmt.Sprint("e", silence.Client), "a silent client has an instance")
				}
				require.Less(t, len(gone), load.EphemeralClients, "an instance is left to list")
			})
		})
	}
}

func TestTheStopMakesUpForWhatChanceLeftOut(t *testing.T) {
	left := 0
	for seed := range uint64(12) {
		synctest.Test(t, func(t *testing.T) {
			load := standard()
			load.EphemeralClients, load.PersistentClients, load.EphemeralServices, load.PersistentServices = 2, 1, 1, 1
			load.OperationsPerSecond, load.ReadShare, load.ObserveInterval, load.Stop = 1, 0.001, 0, 30*time.Second
			var deregistrations, reads []model.Record
			for _, o := range newStage(t).run(t, load, seed, 31*time.Second).Operations() {
				if i := o.Invoked; i.Ephemeral && i.Call == model.Deregister {
					deregistrations = append(deregistrations, i)
				} else if i.Read == model.ReadLinearizable {
					reads = append(reads, i)
				}
			}
			require.Len(t, reads, 1)
			require.NotEmpty(t, deregistrations)
			if deregistrations[len(deregistrations)-1].Client == "e1" {
				left++
				require.Len(t, deregistrations, 1, "the substitute leaves only if nobody else has")
			}
		})
	}
	require.Positive(t, left)
	require.Less(t, left, 12)
}

func TestOpeningWritesOutlastAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, began := newStage(t), time.Now()
		s.registry.Disturb(func(node int, _ *http.Request) clienttest.Disturbance {
			if time.Since(began) < 15*time.Second {
				return []clienttest.Disturbance{clienttest.Refused, clienttest.NotDone, clienttest.DoneAndHung}[node]
			}
			return clienttest.Nothing
		})
		load := standard()
		load.EphemeralClients, load.ObserveInterval, load.ReadShare = 0, 0, 1
		acknowledged := 0
		for _, o := range s.run(t, load, 7, 40*time.Second).Operations() {
			if isWrite(o) && o.Completed.Phase == model.OK {
				acknowledged++
			}
		}
		require.Equal(t, openingWrites, acknowledged)
	})
}

func TestOtherLoadsGetNoFurtherOperations(t *testing.T) {
	idle := standard()
	idle.OperationsPerSecond, idle.ReadShare = 0, 1
	for _, load := range []model.Load{standard(), idle} {
		require.Zero(t, openingWritesOf(load, 1, 1))
		number, substitute := departing(load)
		require.True(t, number == 0 || substitute)
	}
}
