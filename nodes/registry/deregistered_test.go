package registry_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/registry"
)

// lateBeat returns two nodes. The instance was deregistered at a, and a heartbeat reached b 10 s after that.
func lateBeat(t *testing.T) (a, b *registry.Registry) {
	a, b = twoNodes(t)
	time.Sleep(5 * time.Second)
	require.True(t, a.Deregister(orders, client))
	time.Sleep(10 * time.Second)
	require.True(t, b.Beat(orders, client))
	return a, b
}

func TestACopyWithALateHeartbeatIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := lateBeat(t)
		var atA, atB changes
		atA.of(a)
		require.ErrorIs(t, replicate(t, b, a), registry.ErrStale)
		require.Equal(t, changes{removed: 1}, atA, "a corrects b")
		require.Empty(t, hosts(a))

		atB.of(b)
		require.Len(t, a.Deregistrations(client), 1)
		require.Equal(t, orders, a.Deregistrations(client)[0].Service)
		require.Equal(t, 10*time.Second, a.Deregistrations(client)[0].Age)
		b.ApplyDeregistration(client, a.Deregistrations(client)[0])
		require.Empty(t, hosts(b))
		require.Equal(t, changes{removed: 1}, atB, "others may have b's copy")
		require.Equal(t, a.Deregistrations(client), b.Deregistrations(client))
		time.Sleep(time.Second) // for the view's timer
	})
}

func TestHeartbeatsCountForARegistrationThatArrivesAfterThem(t *testing.T) {
	for _, marked := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			a, b := twoNodes(t)
			time.Sleep(5 * time.Second)
			require.True(t, a.Deregister(orders, client))
			time.Sleep(4 * time.Second)
			require.NoError(t, a.RegisterEphemeral(orders, instance()))
			time.Sleep(16 * time.Second)
			require.True(t, b.Beat(orders, client))
			if marked {
				require.True(t, a.MarkUnhealthy(orders, client, time.Now()))
			}
			b.ApplyDeregistration(client, registry.Deregistration{Service: orders, Age: 20 * time.Second})
			b.ApplyDeregistration(client, registry.Deregistration{Service: orders, Age: 19999 * time.Millisecond})
			require.Empty(t, hosts(b))

			var atB changes
			atB.of(b)
			require.NoError(t, replicate(t, a, b))
			require.Zero(t, b.Silent(client))
			require.Equal(t, changes{changed: 1}, atB, "b corrects a")
			require.NoError(t, replicate(t, b, a))
			require.True(t, hosts(a)[0].Healthy && hosts(b)[0].Healthy)
			time.Sleep(time.Second) // for the view's timer
		})
	}
}

// Older nodes send no time of registration and ignore deregistrations. Refusing their copies would never converge.
func TestAnOlderNodesCopyIsOrderedByItsLastHeartbeat(t *testing.T) {
	for silent, want := range map[time.Duration]error{0: nil, 12 * time.Second: registry.ErrStale} {
		synctest.Test(t, func(t *testing.T) {
			a, b := lateBeat(t)
			data, _ := b.Snapshot(client)
			data.Silent = silent
			data.Published[0].RegisteredFor = 0
			data.Published[0].Serial = 0
			require.ErrorIs(t, a.ApplySync(data), want)
			time.Sleep(time.Second) // for the view's timer
		})
	}
}

func TestADeregistrationSparesARegistrationOfAboutItsTimeThatHasHeartbeats(t *testing.T) {
	for _, beats := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			_, b := twoNodes(t)
			if time.Sleep(time.Minute); beats {
				require.True(t, b.Beat(orders, client))
			}
			b.ApplyDeregistration(client, registry.Deregistration{Service: orders, Age: 59400 * time.Millisecond})
			require.Equal(t, beats, len(hosts(b)) == 1, "a clock that drifts by 1 % errs by 0.6 s in a minute")
			time.Sleep(time.Second) // for the view's timer
		})
	}
}

func TestADelayedReportSparesARegistrationUntilItsFirstHeartbeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, b := twoNodes(t)
		time.Sleep(5 * time.Second)
		b.ApplyDeregistration(client, registry.Deregistration{Service: orders, Age: 4700 * time.Millisecond})
		require.Len(t, hosts(b), 1)
	})
}

func TestMissedHeartbeatsOrderWritesOfTheSameInstant(t *testing.T) {
	for _, test := range []struct {
		silent, earlier time.Duration
		hosts           int
	}{
		{9 * time.Second, time.Millisecond, 1},
		{11 * time.Second, time.Millisecond, 0},
		{11 * time.Second, 100 * time.Millisecond, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			_, b := twoNodes(t)
			time.Sleep(test.silent)
			b.ApplyDeregistration(client, registry.Deregistration{Service: orders, Age: test.silent + test.earlier})
			require.Len(t, hosts(b), test.hosts)
			time.Sleep(time.Second) // for the view's timer
		})
	}
}

// Two nodes are cut off from each other. b serves a registration, and a its deregistration just afterwards.
func TestARequestForAnotherServiceDoesNotUndoACloseDeregistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _ := twoNodes(t)
		b := registry.New(registry.Options{Self: "c"})
		require.NoError(t, b.RegisterEphemeral(orders, instance()))
		time.Sleep(100 * time.Millisecond)
		require.True(t, a.Deregister(orders, client))
		time.Sleep(10 * time.Second)
		require.NoError(t, b.RegisterEphemeral(model.Service{Name: "other"}, instance()))

		require.ErrorIs(t, replicate(t, b, a), registry.ErrStale)
		b.ApplyDeregistration(client, a.Deregistrations(client)[0])
		require.NoError(t, replicate(t, b, a))
		require.Empty(t, append(hosts(a), hosts(b)...))
		time.Sleep(time.Second) // for the view's timer
	})
}

// a serves the writes, and b hears of the deregistration. Another peer then sends b its copy of the client.
func TestWritesAtOneNodeAreOrderedHoweverCloseTheyAre(t *testing.T) {
	for name, c := range map[string]struct {
		registersAgain bool
		// late is how much later than it was the deregistration seems to b.
		late time.Duration
		want error
	}{
		"the copy is from before":                 {want: registry.ErrStale},
		"the copy is from afterwards":             {registersAgain: true},
		"and the deregistration seems to be last": {registersAgain: true, late: 500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a, b := twoNodes(t)
				copied, _ := a.Snapshot(client)
				time.Sleep(time.Millisecond)
				require.True(t, a.Deregister(orders, client))
				ended := a.Deregistrations(client)[0]
				if c.registersAgain {
					require.NoError(t, a.RegisterEphemeral(orders, instance()))
					copied, _ = a.Snapshot(client)
				}
				time.Sleep(c.late)
				b.ApplyDeregistration(client, ended)
				require.Empty(t, hosts(b))

				copied.Silent = time.Millisecond + c.late
				require.ErrorIs(t, b.ApplySync(copied), c.want)
				require.Equal(t, c.registersAgain, len(hosts(b)) == 1)
				time.Sleep(time.Second) // for the view's timer
			})
		})
	}
}

func TestAMergeTakesARegistrationThatFollowedADeregistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := twoNodes(t)
		require.True(t, a.Deregister(orders, client))
		b.ApplyDeregistration(client, a.Deregistrations(client)[0])
		time.Sleep(200 * time.Millisecond)
		require.NoError(t, a.RegisterEphemeral(orders, instance()))
		time.Sleep(time.Second)
		require.NoError(t, b.RegisterEphemeral(model.Service{Name: "other"}, instance()))
		require.ErrorIs(t, replicate(t, a, b), registry.ErrStale, "b has heard from the client last")
		require.Len(t, hosts(b), 1)
		time.Sleep(time.Second) // for the view's timer
	})
}

// Two nodes that are cut off from each other serve a deregistration and a registration. The first then hears from the
// client in another service.
func TestAMergeOrdersCloseWritesByTheLastHeartbeat(t *testing.T) {
	for name, test := range map[string]struct {
		deregistered time.Duration // after the registration
		beat         bool
		hosts        int
	}{
		"a heartbeat follows":                {-time.Millisecond, true, 1},
		"the client is silent":               {time.Millisecond, false, 0},
		"the deregistration is clearly last": {2 * time.Second, true, 0},
	} {
		for _, first := range []int{0, 1} {
			t.Run(fmt.Sprint(name, first), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					a, _ := twoNodes(t)
					b := registry.New(registry.Options{Self: "c"})
					time.AfterFunc(3*time.Second+test.deregistered, func() { a.Deregister(orders, client) })
					time.Sleep(3 * time.Second)
					require.NoError(t, b.RegisterEphemeral(orders, instance()))
					if time.Sleep(5 * time.Second); test.beat {
						require.True(t, b.Beat(orders, client))
					}
					time.Sleep(time.Second)
					require.NoError(t, a.RegisterEphemeral(model.Service{Name: "other"}, instance()))
					nodes := []*registry.Registry{a, b, a}
					for _, from := range []int{first, 1 - first} {
						data, _ := nodes[from].Snapshot(client)
						data.Deregistered = nodes[from].Deregistrations(client)
						if err := nodes[from+1].ApplySync(data); err != nil {
							require.ErrorIs(t, err, registry.ErrStale)
						}
						for _, d := range data.Deregistered {
							nodes[from+1].ApplyDeregistration(client, d)
						}
					}
					require.Len(t, hosts(a), test.hosts)
					require.Len(t, hosts(b), test.hosts)
					time.Sleep(time.Second) // for the view's timer
				})
			})
		}
	}
}

// a and b are cut off from each other. The client leaves orders at b. Later, b serves a registration in stock, and a
// its deregistration just afterwards.
func TestAnEarlierDeregistrationDoesNotHideALaterOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stock := model.Service{Namespace: orders.Namespace, Group: orders.Group, Name: "stock"}
		a, b := twoNodes(t)
		require.NoError(t, a.RegisterEphemeral(stock, instance()))
		require.NoError(t, replicate(t, a, b))
		time.Sleep(3 * time.Second)
		require.True(t, b.Deregister(orders, client))
		time.Sleep(4 * time.Second)
		require.NoError(t, b.RegisterEphemeral(stock, instance()))
		time.Sleep(300 * time.Millisecond)
		require.True(t, a.Deregister(stock, client))
		time.Sleep(time.Second)

		a.ApplyDeregistration(client, b.Deregistrations(client)[0])
		require.ErrorIs(t, replicate(t, b, a), registry.ErrStale)
		require.NoError(t, replicate(t, a, b))
		for _, node := range []*registry.Registry{a, b} {
			_, known := node.Snapshot(client)
			require.False(t, known)
		}
		time.Sleep(time.Second) // for the view's timer
	})
}

func TestADelayedEchoDoesNotMoveADeregistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _ := twoNodes(t)
		require.True(t, a.Deregister(orders, client))
		echo := a.Deregistrations(client)[0]
		time.Sleep(5 * time.Second)
		a.ApplyDeregistration(client, echo)
		require.Equal(t, 5*time.Second, a.Deregistrations(client)[0].Age)
	})
}

func TestSerialsOfDifferentNodesOrderNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := twoNodes(t)
		require.True(t, a.Deregister(orders, client))
		c := registry.New(registry.Options{Self: "c"})
		require.NoError(t, c.RegisterEphemeral(orders, instance()))
		require.NoError(t, replicate(t, c, b))
		b.ApplyDeregistration(client, a.Deregistrations(client)[0])
		require.Len(t, hosts(b), 1, "the client has registered again")
		time.Sleep(time.Second) // for the view's timer
	})
}

// a serves a registration, b a deregistration just after it, and c knows only of the registration.
func TestANodeRefusesTheEchoOfARegistrationThatItHasRemoved(t *testing.T) {
	for _, test := range []struct {
		name string
		beat bool
		want error
	}{
		{"the client is silent", false, registry.ErrStale},
		{"the client has been heard since", true, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a, b := twoNodes(t)
				c := registry.New(registry.Options{Self: "c"})
				sent, _ := a.Snapshot(client)
				time.Sleep(time.Millisecond)
				require.NoError(t, c.ApplySync(sent))
				time.Sleep(500 * time.Millisecond)
				require.True(t, b.Deregister(orders, client))
				require.NoError(t, replicate(t, b, a))
				a.ApplyDeregistration(client, b.Deregistrations(client)[0])
				time.Sleep(2 * time.Second)
				if test.beat {
					require.True(t, c.Beat(orders, client))
				}
				require.ErrorIs(t, replicate(t, c, a), test.want)
				require.Equal(t, test.beat, len(hosts(a)) == 1)
				time.Sleep(time.Second) // for the view's timer
			})
		})
	}
}

func TestALateReportKeepsTheLastSerial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := twoNodes(t)
		require.True(t, a.Deregister(orders, client))
		first := a.Deregistrations(client)[0]
		require.NoError(t, a.RegisterEphemeral(orders, instance()))
		require.True(t, a.Deregister(orders, client))
		last := a.Deregistrations(client)[0]
		for _, report := range []registry.Deregistration{last, first} {
			b.ApplyDeregistration(client, report)
			require.Equal(t, last.Serial, b.Deregistrations(client)[0].Serial)
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(time.Second) // for the view's timer
	})
}

func TestOnlySteadyHeartbeatsOutliveADeregistration(t *testing.T) {
	for _, test := range []struct {
		beats []time.Duration // in seconds after the deregistration
		hosts int
	}{
		{[]time.Duration{-8, 6, 15}, 0},
		{[]time.Duration{-3, 6, 15}, 0},
		{[]time.Duration{-1, 6, 13}, 0},
		{[]time.Duration{-4, 1, 6, 11, 16}, 1},
	} {
		t.Run(fmt.Sprintf("%d", test.beats), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				_, b := twoNodes(t)
				deregistered := time.Now().Add(10 * time.Second)
				for _, beat := range test.beats {
					time.Sleep(time.Until(deregistered.Add(beat * time.Second)))
					require.True(t, b.Beat(orders, client))
				}
				b.ApplyDeregistration(client, registry.Deregistration{Service: orders, Age: time.Since(deregistered)})
				time.Sleep(time.Second) // for the view's timer
				require.Len(t, hosts(b), test.hosts)
			})
		})
	}
}

func TestDeregistrationsAreBoundedAndForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := registry.New(registry.Options{Self: nodeA, Owner: func(string) string { return nodeA }})
		for i := range 100 {
			r.Deregister(model.Service{Name: fmt.Sprint(i)}, client)
			time.Sleep(time.Second)
		}
		kept := r.Deregistrations(client)
		require.Len(t, kept, 32)
		require.Equal(t, "68", kept[0].Service.Name, "the oldest go first")

		require.NoError(t, r.RegisterEphemeral(kept[0].Service, instance()))
		require.Equal(t, kept[1:], r.Deregistrations(client))
		time.Sleep(3 * time.Minute)
		r.Clean()
		require.Empty(t, r.Deregistrations(client))
	})
}
