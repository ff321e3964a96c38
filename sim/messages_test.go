package sim_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
	"muster/sim/machine"
)

// newTalkers returns a server that listens, and a client that is about to send it some requests.
func newTalkers(t *testing.T, protocol string, requests ...string) (l *lab, server, client *sim.Machine) {
	l = newLab(t, sim.Options{Seed: 1})
	server = l.boot("server", load(t, "talker"))
	l.run(time.Second)
	return l, server, l.boot("client", load(t, "talker"), append([]string{protocol}, requests...)...)
}

func TestKindsOfMessagesFromOneStack(t *testing.T) {
	kindsOf := func(m *sim.Machine) (kinds []string) {
		for _, site := range m.Calls().Sites() {
			kinds = append(kinds, site.Call)
		}
		return kinds
	}
	for _, protocol := range []string{"tcp", "udp"} {
		l, server, client := newTalkers(t, protocol,
			"PUT /v1/keys/orders-1?ttl=short", "PUT /v1/keys/qXzTwbQk\r\nHost: one", "DELETE /v1/keys/10.0.0.7:80",
			"\x01\x0fInstanceRequest\x02abc\x033fa2c1d0", "\x02\x0fInstanceRequest\x02xyz", "\x01\x02\x03\x04")
		server.Calls().List()
		client.Calls().List()
		l.run(time.Second)
		require.Equal(t, []string{
			"send to port 7 (PUT keys)", "send to port 7 (DELETE keys)", "send to port 7 (InstanceRequest)",
			"send to port 7",
		}, kindsOf(client), protocol)
		require.Equal(t, []string{"send from port 7 (OK)"}, kindsOf(server), protocol)
	}
}

func TestFaultsOfMessages(t *testing.T) {
	const put = "send to port 7 (PUT)"
	for _, c := range []struct {
		protocol string
		action   machine.CallAction
		call     string
		// outcomes are what the client sees, and served is the order in which the server does.
		outcomes, served string
		hits             int
	}{
		{"tcp", machine.LoseAnswer, put, "reset ok reset", "PUT a,DELETE a,PUT b", 2},
		{"udp", machine.LoseAnswer, put, "timeout ok timeout", "PUT a,DELETE a,PUT b", 2},
		{"tcp", machine.HoldMessage, put, "timeout ok timeout", "DELETE a,PUT a,PUT b", 2},
		{"udp", machine.HoldMessage, put, "timeout ok timeout", "DELETE a,PUT a,PUT b", 2},
		{"tcp", machine.HoldMessage, "send to port 7 (PU)", "ok ok ok", "PUT a,DELETE a,PUT b", 0},
		{"tcp", machine.LoseAnswer, "send to port 7", "reset reset reset", "PUT a,DELETE a,PUT b", 3},
	} {
		t.Run(c.protocol+" "+string(c.action)+" "+c.call, func(t *testing.T) {
			l, server, client := newTalkers(t, c.protocol, "PUT a", "DELETE a", "PUT b")
			client.Calls().Order(1,
				machine.CallFault{Site: machine.CallSite{Call: c.call}, Action: c.action, Delay: 3 * time.Second})
			l.run(time.Second / 2)
			past, err := l.Snapshot()
			require.NoError(t, err)
			defer past.Close()
			for _, w := range []*sim.World{fork(t, past, 1), l.World} {
				require.NoError(t, w.Run(5*time.Second))
				require.Equal(t, c.outcomes, strings.Join(w.Machine("client").LastWords(), " "))
				require.Equal(t, c.served, strings.Join(w.Machine("server").LastWords(), ","))
				require.Equal(t, c.hits, w.MessageHits(1).Count)
			}
			if c.hits > 0 {
				require.Equal(t, []sim.Direction{{From: client, To: server}}, l.MessageHits(1).Links)
			}
		})
	}
}

func TestAFaultOfMessagesHitsTheFirstAndAShareUntilItIsCancelled(t *testing.T) {
	l, _, client := newTalkers(t, "udp", slices.Repeat([]string{"PUT a"}, 200)...)
	client.Calls().Order(1,
		machine.CallFault{Site: machine.CallSite{Call: "send"}, Action: machine.LoseAnswer, Share: 0.25})
	l.run(20 * time.Second)
	outcomes := l.said("client")
	require.True(t, strings.HasPrefix(outcomes, "timeout"))
	require.InDelta(t, 60, strings.Count(outcomes, "ok"), 45)
	l.CancelCallFaults(1)
	lost := l.MessageHits(1).Count
	l.run(time.Minute)
	require.Equal(t, 200-lost, strings.Count(l.said("client"), "ok"))
}
