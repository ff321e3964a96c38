package etcdclient

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// uses holds when each lease was last granted or renewed, for all clients of the process. A lease outlives its key, and
// the client that has played dead or was replaced.
var uses = struct {
	sync.Mutex
	last map[clientv3.LeaseID]time.Time
}{last: map[clientv3.LeaseID]time.Time{}}

func noteUse(lease clientv3.LeaseID) {
	uses.Lock()
	defer uses.Unlock()
	uses.last[lease] = time.Now()
}

// extension allows for the time by which a lease may outlast its length, since each new leader renews it.
const extension = 5 * time.Minute

// RevokeLeases revokes the leases of all clients of the process. It tries the nodes in turn.
func (c *client) RevokeLeases(ctx context.Context) {
	uses.Lock()
	leases := maps.Clone(uses.last)
	uses.Unlock()
	for node := range c.options.Nodes {
		at, err := c.at(node)
		maps.DeleteFunc(leases, func(lease clientv3.LeaseID, used time.Time) bool {
			if err != nil {
				return false
			}
			if time.Since(used) < c.options.Lease+extension {
				if _, err = at.Revoke(ctx, lease); errors.Is(err, rpctypes.ErrLeaseNotFound) {
					err = nil
				}
			}
			return err == nil
		})
	}
}
