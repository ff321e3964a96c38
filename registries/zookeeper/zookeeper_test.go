package zookeeper

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/registries"
)

func TestState(t *testing.T) {
	for text, want := range map[string]registries.State{
		"Zookeeper version: 3.9.5\nZxid: 0x300000007\nMode: leader\nNode count: 5\n": {
			Serves: true, Leads: true, Term: 3,
		},
		"Zookeeper version: 3.9.5\nZxid: 0x300000007\nMode: follower\nNode count: 5\n": {Serves: true, Term: 3},
		"This ZooKeeper instance is not currently serving requests\n":                  {},
	} {
		state, err := parseState(text)
		require.NoError(t, err)
		require.Equal(t, want, state, text)
	}
	_, err := parseState("Mode: leader\nZxid: none\n")
	require.Error(t, err)
}
