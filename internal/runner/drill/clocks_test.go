package drill

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAnyAnswerShowsANodesClock(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Date", time.Now().Add(-time.Hour).UTC().Format(http.TimeFormat))
		http.NotFound(w, r)
	}))
	defer node.Close()
	offset, err := probe{address: node.Listener.Addr().String()}.readClock(t.Context())
	require.NoError(t, err)
	require.Equal(t, -time.Hour, offset.Round(time.Minute))
}
