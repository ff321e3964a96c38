package main

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/model"
)

// pushTime is how long subscribers may wait for a push.
const pushTime = 10 * time.Second

// arrival is a push that has come in.
type arrival struct {
	at   time.Time
	body []byte
}

// push measures push latency and the node's total CPU time per push, for a service of the given size. Each change waits
// until all subscribers have the previous one.
func push(instances, changes int) func(context.Context, settings) (figure, error) {
	return func(ctx context.Context, s settings) (figure, error) {
		pushes := make(chan arrival, 10*subscribers)
		arrived := func(_ int, body []byte) { pushes <- arrival{time.Now(), body} }
		return onNode(ctx, s, func(n *node) (figure, error) {
			return withGRPC(ctx, n, subscribers, arrived, func(conns []*grpcConn) (figure, error) {
				for i, c := range conns {
					if err := c.subscribe(ctx, asked()); err != nil {
						return figure{}, err
					}
					own := 1
					if i == 1 {
						own += instances - subscribers
					}
					if err := c.registerBatch(ctx, asked(), i*instances, own); err != nil {
						return figure{}, err
					}
				}
				quiet(pushes)
				return timedPushes(ctx, n, max(1, int(float64(changes)*s.scale)), conns[0], pushes, complete(instances))
			})
		})
	}
}

// quiet waits until no more pushes come.
func quiet(pushes <-chan arrival) {
	for {
		select {
		case <-pushes:
		case <-time.After(3 * time.Second):
			return
		}
	}
}

// timedPushes repeatedly changes an instance's port and waits for all pushes.
func timedPushes(
	ctx context.Context, n *node, changes int, by *grpcConn, pushes <-chan arrival, complete check,
) (f figure, err error) {
	before, err := n.processor()
	if err != nil {
		return f, err
	}
	began := time.Now()
	var delays []float64
	for change := range changes {
		_, instance := instanceOf(0, services, true)
		instance.Port = 10_000 + change
		changed := time.Now()
		if err := by.register(ctx, asked(), instance); err != nil {
			return f, err
		}
		took, err := awaitPushes(changed, instance, pushes, complete)
		if err != nil {
			return f, fmt.Errorf("change %d: %w", change, err)
		}
		delays = append(delays, took...)
	}
	after, err := n.processor()
	if err != nil {
		return f, err
	}
	slices.Sort(delays)
	f.Processor = float64((after - before).Microseconds()) / float64(len(delays))
	f.Rate = float64(len(delays)) / time.Since(began).Seconds()
	f.P50, f.P99 = delays[len(delays)*50/100], delays[len(delays)*99/100]
	return f, nil
}

// awaitPushes waits until all subscribers have seen an instance, and returns their latencies in ms.
func awaitPushes(
	changed time.Time, instance model.Instance, pushes <-chan arrival, complete check,
) (delays []float64, err error) {
	limit := time.After(pushTime)
	shown := fmt.Appendf(nil, `"port":%d,`, instance.Port)
	for len(delays) < subscribers {
		select {
		case push := <-pushes:
			if err := complete(push.body, nil); err != nil {
				return nil, err
			}
			if bytes.Contains(push.body, shown) {
				delays = append(delays, push.at.Sub(changed).Seconds()*1000)
			}
		case <-limit:
			return nil, fmt.Errorf("only %d of %d subscribers were notified within %v",
				len(delays), subscribers, pushTime)
		}
	}
	return delays, nil
}

// check validates the result of a query.
type check func(list []byte, err error) error

// complete returns a check for the number of instances, so that a short list cannot pass as fast.
func complete(want int) check {
	return func(list []byte, err error) error {
		if err != nil {
			return err
		}
		if count := bytes.Count(list, []byte(`"ip":`)); count != want {
			return fmt.Errorf("the list has %d instances, expected %d: %.200s", count, want, list)
		}
		return nil
	}
}
