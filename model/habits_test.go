package model

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestProtocolOf(t *testing.T) {
	load := Load{Variety: Variety{GRPCShare: 0.5}}
	for client, want := range map[string]Protocol{
		"e1": HTTP, "e2": GRPC, "provider-10": GRPC, "batcher-1": GRPC, "observer-n2": HTTP, "maintainer": HTTP,
	} {
		require.Equal(t, want, load.ProtocolOf(client), client)
	}
}

func TestEachTurnHasEveryProtocolAndTimeout(t *testing.T) {
	type habits struct {
		protocol Protocol
		timeout  time.Duration
	}
	all := map[habits]bool{
		{HTTP, time.Second}: true, {HTTP, 4 * time.Second}: true, {HTTP, 12 * time.Second}: true,
		{GRPC, 4 * time.Second}: true,
	}
	for _, share := range []float64{0.334, 0.5} {
		ofFirst := map[habits]bool{}
		for turn := 1; turn <= Turns; turn++ {
			load := Load{Timeout: 4 * time.Second, Variety: Variety{GRPCShare: share, Timeouts: true, Turn: turn}}
			of := func(client string) habits { return habits{load.ProtocolOf(client), load.TimeoutOf(client)} }
			ofSix := map[habits]bool{}
			for number := 1; number <= 6; number++ {
				ofSix[of(fmt.Sprint("e", number))] = true
			}
			require.Equal(t, all, ofSix, "turn %d", turn)
			ofFirst[of("p1")] = true
			for _, measuring := range []string{"observer-n1", "steady-n1-mortal-2", "roaming-n2-ephemeral-writer-3"} {
				require.Equal(t, habits{HTTP, load.Timeout}, of(measuring), measuring)
			}
		}
		require.Equal(t, all, ofFirst)
	}
}
