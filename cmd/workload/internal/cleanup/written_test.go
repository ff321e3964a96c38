package cleanup_test

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"muster/cmd/workload/internal/cleanup"
	"muster/nodes/client/clienttest"
)

func TestCleanNamesTheWritesThatItCannotRevert(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, job := leftovers(t)
		var err error
		job.Written, err = cleanup.ReadWrites(strings.NewReader(`
			{"call": "register", "service": "mine/DEFAULT_GROUP/s", "instance": {"ip": "10.3.0.1", "port": 1}}
			{"call": "register", "service": "mine/DEFAULT_GROUP/s", "instance": {"ip": "10.3.0.2", "port": 1}}`))
		require.NoError(t, err)
		s.registry.Disturb(func(_ int, r *http.Request) clienttest.Disturbance {
			if r.FormValue("ip") == "10.3.0.1" {
				return clienttest.Refused
			}
			return clienttest.Nothing
		})
		err = job.Run(t.Context(), "mine")
		require.ErrorContains(t, err, "could not remove 10.3.0.1:1 of mine/DEFAULT_GROUP/s: ")
		require.NotContains(t, err.Error(), "10.3.0.2")
	})
}

func TestCleanRevertsNothingOutsideItsNamespaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, job := leftovers(t)
		var err error
		job.AlsoIn = "staging"
		job.Written, err = cleanup.ReadWrites(strings.NewReader(`
			{"call": "register", "service": "mine/DEFAULT_GROUP/s", "instance": {"ip": "10.3.0.1", "port": 1}}
			{"call": "register", "service": "staging/DEFAULT_GROUP/s", "instance": {"ip": "10.3.0.2", "port": 1}}
			{"call": "register", "service": "public/DEFAULT_GROUP/s", "instance": {"ip": "10.3.0.3", "port": 1}}
			{"call": "register", "service": "theirs/DEFAULT_GROUP/s", "instance": {"ip": "10.3.0.4", "port": 1}}`))
		require.NoError(t, err)
		removed := map[string]bool{}
		s.registry.Disturb(func(_ int, r *http.Request) clienttest.Disturbance {
			if ip := r.FormValue("ip"); r.Method == http.MethodDelete && strings.HasPrefix(ip, "10.3.") {
				removed[ip] = true
			}
			return clienttest.Nothing
		})
		err = job.Run(t.Context(), "mine")
		require.Equal(t, map[string]bool{"10.3.0.1": true, "10.3.0.2": true}, removed)
		require.ErrorContains(t, err, "10.3.0.3:1 of public/DEFAULT_GROUP/s, 10.3.0.4:1 of theirs/DEFAULT_GROUP/s: ")
	})
}
