package clients

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client/clienttest"
)

// changingNode lists one instance for each service. Its port goes up every 7 s, at another time for each service. The
// node fails all requests from 20 s to 22 s.
type changingNode struct {
	began      time.Time
	hasDigests bool
}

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
	var digests []string
	for name := range strings.FieldsSeq(r.Header.Get(model.DigestsHeader)) {
		name, _ = url.QueryUnescape(name)
		digests = append(digests, fmt.Sprintf("%x", model.Digest(n.listAt(name, now))))
	}
	if n.hasDigests {
		w.Header().Set(model.DigestsHeader, strings.Join(digests, " "))
	}
	name := r.FormValue("serviceName")
	fmt.Fprintf(w, `{"name":%q,"hosts":[{"ip":"10.1.0.1","port":%d,"clusterName":"c","weight":1,"healthy":false,`+
		`"enabled":false,"ephemeral":false}]}`, name, n.listAt(name, now)[0].Port)
}

func TestObserversSeeEveryListInEveryRound(t *testing.T) {
	const services, rounds, failedRounds = 300, 40, 2
	for _, hasDigests := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			s, node := &stage{Network: clienttest.New(t)}, changingNode{time.Now(), hasDigests}
			for number := range 3 {
				s.Serve(nodeAddress(number), node)
			}
			history := s.run(t, model.Load{
				EphemeralClients: 1, EphemeralServices: services, Timeout: time.Second, BeatInterval: time.Hour,
				ObserveInterval: time.Second,
			}, 1, rounds*time.Second-time.Second/2)

			polls, seen, last := 0, map[model.Service]int{}, map[model.Service][]model.Instance{}
			for _, r := range history.Records {
				if r.Client != "observer-n1" || r.Phase != model.OK {
					continue
				}
				polls++
				last[r.Service] = r.Instances
				for _, service := range append(r.Unchanged, r.Service) {
					require.Equal(t, node.listAt(service.Name, r.T), last[service], "%v at %v", service, r.T)
					seen[service]++
				}
			}
			require.Len(t, seen, services)
			for service, times := range seen {
				require.Equal(t, rounds-failedRounds, times, service)
			}
			if hasDigests {
				require.Less(t, polls, services*rounds/4)
			} else {
				require.Equal(t, services*(rounds-failedRounds), polls)
			}
		})
	}
}
