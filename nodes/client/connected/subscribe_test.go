package connected

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/client"
)

func TestOlderPushesAreDroppedOnlyOnRequestAndOnOneConnection(t *testing.T) {
	for _, test := range []struct {
		name       string
		drops      bool
		connection string
		wantMade   int64
	}{
		{"by default", false, "first", 1},
		{"on request", true, "first", 2},
		{"from another connection", true, "second", 1},
	} {
		c := Client{options: Options{DropOlderPushes: test.drops}}
		var s subscription
		c.take(&s, Update{Listing: client.Listing{Made: 2}, Pushed: true}, "first")
		c.take(&s, Update{Listing: client.Listing{Made: 1}, Pushed: true}, test.connection)
		require.EqualValues(t, test.wantMade, s.held.Made, test.name)
	}
}
