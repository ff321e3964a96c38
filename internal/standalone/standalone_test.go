package standalone

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/scenarios/simulated"
	"muster/sim"
)

func TestParseFaults(t *testing.T) {
	machines := []machine{{name: "n1"}, {name: "n2"}, {name: "client-2"}}
	faults, err := parseFaults([]string{"2s=partition:1,client-2/n2", "1s=cut:1/3", "1s=heal"}, machines)
	require.NoError(t, err)
	require.Equal(t, []fault{
		{time.Second, "cut:1/3", "cut", [][]string{{"n1"}, {"client-2"}}},
		{time.Second, "heal", "heal", nil},
		{2 * time.Second, "partition:1,client-2/n2", "partition", [][]string{{"n1", "client-2"}, {"n2"}}},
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
	require.Equal(t, "standalone", hostName("."))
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
		{"n1", "./server", []string{"110.0.0.1", "{other}"}},
		{"client", "./client", []string{"2"}},
		{"client-2", "../x/client", []string{"10.0.0.1"}},
	}, machines)
}
