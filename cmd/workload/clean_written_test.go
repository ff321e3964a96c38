package main

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func TestCleanNamesTheWritesThatItCannotRevert(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, p := leftovers(t)
		var err error
		p.written, err = readWrites(strings.NewReader(`
			{"call": "register", "service": "mine/DEFAULT_GROUP/s", "instance": {"ip": "10.3.0.1", "port": 1}}
			{"call": "register", "service": "mine/DEFAULT_GROUP/s", "instance": {"ip": "10.3.0.2", "port": 1}}`))
		require.NoError(t, err)
		s.registry.disturb = func(_ int, r *http.Request) disturbance {
			if r.FormValue("ip") == "10.3.0.1" {
				return refused
			}
			return nothing
		}
		err = p.clean(t.Context(), "mine", slog.New(slog.DiscardHandler))
		require.ErrorContains(t, err, "could not remove 10.3.0.1:1 of mine/DEFAULT_GROUP/s: ")
		require.NotContains(t, err.Error(), "10.3.0.2")
	})
}
