package run

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/simulated"
	"muster/scenarios"
	"muster/sim"
)

func TestParseFaults(t *testing.T) {
	machines := []machine{{name: "n1"}, {name: "n2"}, {name: "client-2"}}
	faults, err := parseFaults([]string{
		"2s=partition:1,client-2/n2", "1s=cut:1/3", "1s=heal", "3s=delay:1,2:12ms:a/b.go:88", "4s=preempt:2:a.go:1,b",
	}, machines)
	require.NoError(t, err)
	var none scenarios.Parameters
	require.Equal(t, []fault{
		{time.Second, "cut:1/3", "cut", [][]string{{"n1"}, {"client-2"}}, none},
		{time.Second, "heal", "heal", nil, none},
		{2 * time.Second, "partition:1,client-2/n2", "partition", [][]string{{"n1", "client-2"}, {"n2"}}, none},
		{3 * time.Second, "delay:1,2:12ms:a/b.go:88", "delay", [][]string{{"n1", "n2"}},
			scenarios.Parameters{Delay: 12 * time.Millisecond, Site: "a/b.go:88"}},
		{4 * time.Second, "preempt:2:a.go:1,b", "preempt", [][]string{{"n2"}}, scenarios.Parameters{Site: "a.go:1,b"}},
	}, faults)

	world, err := sim.New(sim.Options{})
	require.NoError(t, err)
	defer world.Close()
	require.NoError(t, faults[1].inject(t.Context(), simulated.On(world), 1, 1), "there may be nothing to heal")
}

func TestNamesAndAddresses(t *testing.T) {
	require.Equal(t, "10.0.1.1", addressOf(257).String())
	require.Equal(t, "my-client", hostName("./examples/My_Client"))
	require.Equal(t, "client", hostName("example.com/client/v2@v2.1.0"))
	require.Equal(t, "client", hostName("build/client.wasm"))
	require.Equal(t, "run", hostName("."))
	require.Equal(t, "other", hostName("../例"))
	size, err := parseMemory("256M")
	require.NoError(t, err)
	require.EqualValues(t, 256<<20, size)

	s := Simulation{
		Package: "./server", Arguments: []string{"{n}{ip}", "{other}"}, Machines: 1,
		With: []string{"./client {n}", "../x/client {ip:1}"},
	}
	machines, err := s.plan()
	require.NoError(t, err)
	require.Equal(t, []machine{
		{"n1", "./server", []string{"110.0.0.1", "{other}"}, nil},
		{"client", "./client", []string{"2"}, nil},
		{"client-2", "../x/client", []string{"10.0.0.1"}, nil},
	}, machines)
}

func TestAnInterruptCutsTheBacklog(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	for _, interrupted := range []bool{false, true} {
		var printed strings.Builder
		out := newConsole(&printed, nil, nil)
		for i := range 3 * lastLines {
			out.add(time.Duration(i), "n1", "", "again")
		}
		kept := 3 * lastLines
		if interrupted {
			cancel()
			kept = lastLines
		}
		require.NoError(t, out.flush(ctx))
		require.Equal(t, kept, strings.Count(printed.String(), "again"))
		require.Equal(t, interrupted, strings.Contains(printed.String(), "— 2000 lines omitted"))
	}
	cancel()
}
