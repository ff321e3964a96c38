package distro

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

// driftingPeer plays a:1 towards the node b:2. All goroutines of a bubble share one clock, so it keeps its own.
type driftingPeer struct {
	*cluster
	speed  float64
	uptime time.Duration
	ticket int64
}

func (p *driftingPeer) sleep(length time.Duration) {
	time.Sleep(length)
	p.uptime += time.Duration(float64(length) * p.speed)
}

// send sends a request as Distro.call does. transit holds the delays of the first and the second attempt.
func (p *driftingPeer) send(request DistroDataRequest, transit [2]time.Duration) {
	read := p.uptime
	request.DataOperation = Change
	request.Source = "a:1"
	request.RunningMillis = read.Milliseconds()
	for _, delay := range transit {
		request.Ticket = p.ticket
		request.WaitedMillis = (p.uptime - read).Milliseconds()
		p.sleep(delay)
		var response DistroDataResponse
		require.NoError(p.t, wire{p.cluster, "a:1"}.Call(p.t.Context(), "b:2", request, &response))
		if response.Ticket == 0 {
			return
		}
		p.ticket = response.Ticket
	}
	p.t.Fatal("the node rejected the ticket that it had issued")
}

func TestAgesSurviveClockDrift(t *testing.T) {
	for name, c := range map[string]struct {
		// cut is the time from the client's last heartbeat to the message.
		cut     time.Duration
		transit [2]time.Duration
		// reset ends the drift when the cut begins.
		reset bool
	}{
		"timely":            {},
		"after a cut":       {cut: 40 * time.Second},
		"the drift ends":    {cut: 40 * time.Second, reset: true},
		"a late message":    {transit: [2]time.Duration{20 * time.Second, 0}},
		"a late repetition": {transit: [2]time.Duration{time.Second, 20 * time.Second}},
	} {
		for _, speed := range []float64{0.5, 0.9, 0.995, 1, 1.1, 1.5, 2} {
			t.Run(fmt.Sprint(name, " at speed ", speed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					p := driftingPeer{cluster: newCluster(t, "b:2"), speed: speed, ticket: noTicket}
					for range 200 {
						p.sleep(5 * time.Second)
						p.send(DistroDataRequest{}, [2]time.Duration{})
					}
					if c.reset {
						p.speed = 1
					}
					heard := time.Now()
					uptime := p.uptime
					p.sleep(c.cut)
					data := registry.ClientData{ID: "10.0.0.9:80#true", Revision: 1, Silent: p.uptime - uptime}
					p.send(DistroDataRequest{Changed: []registry.ClientData{data}}, c.transit)
					silent := p.nodes["b:2"].registry.Silent(data.ID)
					require.InDelta(t, time.Since(heard).Seconds(), silent.Seconds(), 0.2)
				})
			})
		}
	}
}
