package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/nodes/loopback"
)

// settleTime lets a node go idle after a bulk registration.
const settleTime = 3 * time.Second

// hold registers count instances over HTTP.
func hold(ctx context.Context, n *node, count int, ephemeral bool) error {
	_, err := withHTTP(ctx, n, func(conns []*httpConn) (figure, error) {
		return figure{}, spread(0, count, func(worker, i int) error {
			service, instance := instanceOf(i, services, ephemeral)
			return conns[worker].register(service, instance)
		})
	})
	return err
}

// memory measures the growth of resident memory with ephemeral instances, each with its own client.
func memory(ctx context.Context, s settings) (figure, error) {
	return onNode(ctx, s, func(n *node) (f figure, err error) {
		before, err := n.memory()
		if err != nil {
			return f, err
		}
		count := s.times(held)
		if err := hold(ctx, n, count, true); err != nil {
			return f, err
		}
		time.Sleep(settleTime)
		if err := holds(ctx, n, count); err != nil {
			return f, err
		}
		after, err := n.memory()
		f.Memory = float64(after-before) / 1e6 * held / float64(count)
		return f, err
	})
}

// counted returns how many instances a node has.
func counted(ctx context.Context, n *node) (int, error) {
	c, err := dialHTTP(ctx, n.address)
	if err != nil {
		return 0, err
	}
	text, err := c.ask(http.MethodGet, "operator/metrics", "onlyStatus=false")
	if err = errors.Join(err, c.Close()); err != nil {
		return 0, err
	}
	var metrics struct {
		Instances int `json:"instanceCount"`
	}
	if err := json.Unmarshal(text, &metrics); err != nil {
		return 0, fmt.Errorf("metrics of the node: %w", err)
	}
	return metrics.Instances, nil
}

// holds returns an error unless the node has want instances.
func holds(ctx context.Context, n *node, want int) error {
	count, err := counted(ctx, n)
	if err == nil && count != want {
		err = fmt.Errorf("the node has %d instances, expected %d", count, want)
	}
	return err
}

// boot measures the startup time with persistent instances on disk.
func boot(ctx context.Context, s settings) (f figure, err error) {
	addresses, err := loopback.Addresses(1)
	if err != nil {
		return f, err
	}
	count := s.times(held)
	for _, work := range []func(*node) error{
		func(n *node) error { return hold(ctx, n, count, false) },
		func(n *node) error {
			f.Seconds = n.started.Seconds()
			return holds(ctx, n, count)
		},
	} {
		n, err := startNode(ctx, s.registry, addresses[0], s.folder)
		if err != nil {
			return f, err
		}
		err = work(n)
		n.stop()
		if err != nil {
			return f, err
		}
	}
	return f, nil
}

// syncing measures the startup time including the load of a peer's ephemeral instances.
func syncing(ctx context.Context, s settings) (f figure, err error) {
	members, err := loopback.Addresses(2)
	if err != nil {
		return f, err
	}
	var nodes [2]*node
	start := func(i int) (err error) {
		nodes[i], err = startNode(ctx, s.registry, members[i], filepath.Join(s.folder, fmt.Sprint(i)), members...)
		return err
	}
	defer func() {
		for _, n := range nodes {
			if n != nil {
				n.stop()
			}
		}
	}()
	var both errgroup.Group // start both at once, because each waits for a majority before it serves clients
	for i := range nodes {
		both.Go(func() error { return start(i) })
	}
	if err := both.Wait(); err != nil {
		return f, err
	}
	return restarted(ctx, s, nodes[:], start)
}

// restarted stops the second node, fills the first, and times the second's restart.
func restarted(ctx context.Context, s settings, nodes []*node, start func(int) error) (figure, error) {
	nodes[1].stop()
	return withGRPC(ctx, nodes[0], connections, nil, func(conns []*grpcConn) (f figure, err error) {
		count := s.times(held)
		const batch = 500
		if err := spread(0, count/batch, func(worker, i int) error {
			return conns[worker].registerBatch(ctx, batchService(i), i*batch, batch)
		}); err != nil {
			return f, err
		}
		want := count / batch * batch
		if err := holds(ctx, nodes[0], want); err != nil {
			return f, err
		}
		began := time.Now()
		if err := start(1); err != nil {
			return f, err
		}
		loaded := func(ctx context.Context) error { return holds(ctx, nodes[1], want) }
		err = loopback.Await(ctx, startTime, 10*time.Millisecond, loaded, nodes[1].server)
		return figure{Seconds: time.Since(began).Seconds()}, err
	})
}
