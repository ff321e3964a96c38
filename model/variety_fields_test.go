package model

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAVarietyNamesItsInvalidField(t *testing.T) {
	for want, variety := range map[string]Variety{
		"variety.newest_api must be 1, 2 or 3, got 4":                   {NewestAPI: 4},
		"variety.grpc_share must be 0 to 1, got 2":                      {GRPCShare: 2},
		"variety.probe must be tcp, http, busy, mixed or none, got udp": {Probe: "udp"},
		"variety.batchers must be 0 without ephemeral_clients":          {Batchers: 1},
		"variety.rivals must be 0 to":                                   {Rivals: -1},
		"variety.maintenance must be 0 or at least 10ms":                {Maintenance: 1},
	} {
		load := Load{PersistentClients: 1, PersistentServices: 1, Timeout: time.Second, Variety: variety}
		require.ErrorContains(t, load.Validate(), want)
	}
	load := Load{EphemeralClients: 1, EphemeralServices: 1, Timeout: time.Second, Variety: Variety{Ballast: true}}
	require.ErrorContains(t, load.Validate(), "variety.ballast must be false without batchers, persistent_clients")
}
