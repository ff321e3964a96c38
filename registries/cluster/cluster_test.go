package cluster

import (
	"context"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/registries"
)

func TestNodesShareNoExposedPort(t *testing.T) {
	facts := registries.Facts{Ports: []int{31501, 31502}, Exposed: []int{1}}
	members, err := Place(facts, 2, "127.0.0")
	require.NoError(t, err)
	require.NotEqual(t, members[0].Ports[1], members[1].Ports[1])

	taken, err := net.Listen("tcp", members[0].Address(1))
	require.NoError(t, err)
	defer taken.Close()
	others, err := Place(facts, 1, "127.0.0")
	require.NoError(t, err)
	require.NotEqual(t, members[0].Ports, others[0].Ports)
}

// failing is a server that prints a banner, writes a text to its own log, and exits.
type failing struct {
	registries.Registry
	logged string
}

func (failing) Facts() registries.Facts { return registries.Facts{Starts: time.Minute} }

func (failing) Ask(context.Context, registries.Dial, registries.Member) (registries.State, error) {
	return registries.State{}, nil
}

func (f failing) Command(_ string, _ []registries.Member, _ int, data string) (registries.Command, error) {
	const script = `echo banner; printf %s "$1" >"$2"; exit 1`
	log := filepath.Join(data, "own.log")
	return registries.Command{Arguments: []string{"sh", "-c", script, "sh", f.logged, log}, Log: log}, nil
}

func TestAnExitShowsItsCause(t *testing.T) {
	for logged, want := range map[string]string{
		"1 Application run failed\nBindException\n2 goodbye": "cause: BindException",
		"an unknown format": "last output: an unknown format",
		"":                  "last output: banner",
	} {
		_, err := Start(t.Context(), failing{logged: logged}, "", []registries.Member{{Name: "n1"}})
		require.EqualError(t, err, "n1 exited (exit status 1); "+want)
	}
}
