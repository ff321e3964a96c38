package clients

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client/clienttest"
)

// changingNode lists one instance for each service. Its port goes up every 7 s, at another time for each service. The
// node fails all requests from 20 s to 22 s.
type changingNode struct{ began time.Time }

func (changingNode) listAt(name string, at time.Duration) []model.Instance {
	phase := time.Duration(name[len(name)-1]) * time.Second
	port := int((at + phase + time.Second/10) / (7 * time.Second))
	return []model.Instance{{IP: "10.1.0.1", Port: port, Cluster: "c", Weight: 1}}
}

func (n changingNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	now := time.Since(n.began)
	if now >= 20*time.Second && now < 22*time.Second {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	name := r.FormValue("serviceName")
	fmt.Fprintf(w, `{"name":%q,"hosts":[{"ip":"10.1.0.1","port":%d,"clusterName":"c","weight":1,"healthy":false,`+
		`"enabled":false,"ephemeral":false}]}`, name, n.listAt(name, now)[0].Port)
}

func TestObserversPollEveryListInEveryRound(t *testing.T) {
	const services, rounds, failedRounds = 30, 40, 2
	synctest.Test(t, func(t *testing.T) {
		s, node := &stage{Network: clienttest.New(t)}, changingNode{time.Now()}
		for number := range 3 {
			s.Serve(nodeAddress(number), node)
		}
		history := s.run(t, model.Load{
			EphemeralClients: 1, EphemeralServices: services, Timeout: time.Second, BeatInterval: time.Hour,
			ObserveInterval: time.Second,
		}, 1, rounds*time.Second-time.Second/2)

		polls := map[model.Service]int{}
		for _, r := range history.Records {
			if r.Client == "observer-n1" && r.Phase == model.OK {
				require.Equal(t, node.listAt(r.Service.Name, r.T), r.Instances, "%v at %v", r.Service, r.T)
				polls[r.Service]++
			}
		}
		require.Len(t, polls, services)
		for service, times := range polls {
			require.Equal(t, rounds-failedRounds, times, service)
		}
	})
}
