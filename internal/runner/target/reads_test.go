package target

import (
	"cmp"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"muster/nodes/client/clienttest"
)

// readModes is a node. It answers with the status of a list's read mode, or else with that of "*".
type readModes map[string]int

func (m readModes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	routes{"/": cmp.Or(m[r.FormValue("read")], m["*"])}.ServeHTTP(w, r)
}

func TestOffersLinearizableReads(t *testing.T) {
	offers := readModes{"local": 200, "linearizable": 200, "*": 400}
	ignores := readModes{"*": 200}
	for name, c := range map[string]struct {
		nodes []readModes
		want  bool
	}{
		"muster's nodes":        {[]readModes{offers, offers}, true},
		"one has no leader":     {[]readModes{offers, {"local": 200, "linearizable": 503, "*": 400}}, true},
		"Nacos":                 {[]readModes{ignores}, false},
		"one is Nacos":          {[]readModes{offers, ignores}, false},
		"refuses the parameter": {[]readModes{{"*": 400}}, false},
		"only local reads":      {[]readModes{{"local": 200, "*": 400}}, false},
		"fails":                 {[]readModes{{"*": 503}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := clienttest.New(t)
				cluster := NacosAPI{Dial: network.Dial}
				for i, node := range c.nodes {
					address := fmt.Sprintf("10.0.0.%d:8848", i+1)
					network.Serve(address, node)
					cluster.URLs = append(cluster.URLs, "http://"+address)
				}
				require.Equal(t, c.want, cluster.OffersLinearizableReads(t.Context()))
			})
		})
	}
}
