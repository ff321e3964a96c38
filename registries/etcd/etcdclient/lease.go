package etcdclient

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"muster/model"
	"muster/registries"
)

// prepareLease renews a key's lease, which writing the key would not do. It grants one if there is none.
func (c *client) prepareLease(ctx context.Context, at *clientv3.Client, key string) (renewed bool, err error) {
	if c.lease(key) != clientv3.NoLease {
		// A renewal that times out may have taken effect, and a read cannot. Reading first keeps the outcome certain
		// at a node that has no quorum.
		if _, err := at.Get(ctx, key, clientv3.WithCountOnly()); err != nil {
			return false, fmt.Errorf("%w: reach a quorum: %v", registries.ErrNotDone, err)
		}
	}
	switch err := c.renew(ctx, at, key); {
	case err == nil:
		return true, nil
	case !errors.Is(err, registries.ErrNotRegistered):
		return false, fmt.Errorf("renew the lease: %w", err)
	}
	granted, err := c.grantLease(ctx, at)
	if err != nil {
		return false, fmt.Errorf("%w: grant a lease: %w", registries.ErrNotDone, denied(err))
	}
	noteUse(granted.ID)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.earlier[key] == clientv3.NoLease { // otherwise the present lease may still be alive
		delete(c.unsure, key)
	}
	delete(c.earlier, key)
	c.leases[key], c.granted = granted.ID, time.Duration(granted.TTL)*time.Second
	return false, nil
}

// grantLease asks for a lease. If ctx is canceled, it waits a moment longer for the answer, since a lease whose number
// is unknown cannot be revoked.
func (c *client) grantLease(ctx context.Context, at *clientv3.Client) (*clientv3.LeaseGrantResponse, error) {
	patient, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, cancel) })()
	if deadline, isSet := ctx.Deadline(); isSet {
		var release context.CancelFunc
		patient, release = context.WithDeadline(patient, deadline)
		defer release()
	}
	return at.Grant(patient, int64(c.options.Lease/time.Second))
}

// GrantedLease returns the length of the last lease. etcd raises a lease that is short for its election timeout.
func (c *client) GrantedLease() time.Duration {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.granted
}

// lease returns a key's lease, or clientv3.NoLease if it has none.
func (c *client) lease(key string) clientv3.LeaseID {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.leases[key]
}

func (c *client) Renew(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	at, err := c.at(node)
	if err != nil {
		return err
	}
	return c.renew(ctx, at, keyOf(service, instance))
}

// renew sends one keep-alive. The client library's KeepAliveOnce would keep retrying a node that is down.
func (c *client) renew(ctx context.Context, at *clientv3.Client, key string) error {
	lease := c.lease(key)
	if lease == clientv3.NoLease {
		return registries.ErrNotRegistered
	}
	c.mutex.Lock()
	earlier := c.earlier[key]
	c.mutex.Unlock()
	return explain(c.login.retry(func() error {
		if earlier != clientv3.NoLease {
			if err := keepAlive(ctx, at, earlier); err != nil {
				return err
			}
		}
		return keepAlive(ctx, at, lease)
	}))
}

func keepAlive(ctx context.Context, at *clientv3.Client, lease clientv3.LeaseID) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := etcdserverpb.NewLeaseClient(at.ActiveConnection()).LeaseKeepAlive(ctx, grpc.WaitForReady(false))
	if err != nil {
		return err
	}
	if err := stream.Send(&etcdserverpb.LeaseKeepAliveRequest{ID: int64(lease)}); err != nil {
		return err
	}
	answer, err := stream.Recv()
	if err == nil && answer.TTL <= 0 {
		err = rpctypes.ErrLeaseNotFound
	} else {
		noteUse(lease)
	}
	return err
}

// replaceLease gives a key a new lease for its next write. If that fails, the key keeps its lease.
func (c *client) replaceLease(ctx context.Context, at *clientv3.Client, key string) {
	c.mutex.Lock()
	unsure := c.unsure[key]
	c.mutex.Unlock()
	if unsure {
		return
	}
	granted, err := c.grantLease(ctx, at)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err == nil {
		noteUse(granted.ID)
		c.earlier[key], c.leases[key] = c.leases[key], granted.ID
	}
}

// noteWrite records the outcome of writing a key with its lease.
func (c *client) noteWrite(key string, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err != nil {
		c.unsure[key] = true
	} else {
		delete(c.earlier, key)
	}
}
