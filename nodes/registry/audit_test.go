package registry

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestAuditNoticesDamage(t *testing.T) {
	key := model.Service{Namespace: "public", Group: "g", Name: "orders"}
	wrong := func(r *Registry) []string {
		unlisted, removed := r.wrongPublishers()
		unserved, left := r.wrongSubscribers()
		return slices.Concat(unlisted, removed, unserved, left, r.wrongRevisions(), r.outdatedViews())
	}
	for name, damage := range map[string]func(*Registry){
		"a publisher is not indexed":  func(r *Registry) { clear(r.services[key].publishers) },
		"a subscriber is not indexed": func(r *Registry) { clear(r.subscribers) },
		"a client has left a trace":   func(r *Registry) { clear(r.clients) },
		"a revision is out of date":   func(r *Registry) { r.clients["c"].revision++ },
		"a change was not pushed":     func(r *Registry) { r.services[key].pushedHosts = nil },
	} {
		synctest.Test(t, func(t *testing.T) {
			r := New(Options{Self: "10.0.0.1:8848"})
			r.Connect(Connection{ID: "c"})
			require.NoError(t, r.PublishConnected("c", key, Published{IP: "10.0.0.9", Port: 80, Cluster: "DEFAULT"}))
			require.NoError(t, r.Subscribe("c", Subscription{Service: key}))
			r.mu.Lock()
			require.Empty(t, wrong(r), "while a push is scheduled")
			r.mu.Unlock()
			time.Sleep(5 * time.Second)
			r.mu.Lock()
			defer r.mu.Unlock()
			r.services[key].pushedHosts = r.services[key].view.Hosts // only a build with assertions records it
			require.Empty(t, wrong(r))
			require.Equal(t, r.usedBytes, r.size())
			damage(r)
			require.NotEmpty(t, wrong(r), name)
		})
	}
}
