package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/model"
	"muster/nodes/loopback"
)

// The workload at scale 1.
const (
	// connections is the number of concurrent sequential clients.
	connections = 8
	// operations are measured after warmUps unmeasured ones.
	operations, warmUps = 20_000, 4_000
	// serviceSize is the number of instances in the queried and pushed service.
	serviceSize = 100
	// services is the number of services that registrations rotate through.
	services = 200
	// subscribers each receive changes pushes, or fewChanges large ones.
	subscribers, changes, fewChanges = 100, 20, 3
	// held is how many instances a node holds.
	held = 100_000
)

// row is a line of the table.
type row struct {
	name, what    string
	measure       func(context.Context, settings) (figure, error)
	nacos, rnacos string
}

// rows lists the benchmarks. The reference figures are from the same computer: 8 connections over loopback, 2 cores.
var rows = []row{
	{"register-http", "register an ephemeral instance, HTTP", registerHTTP(true), "408 µs (2890/s)", "86 µs (9386/s)"},
	{"register-grpc", "register an ephemeral instance, gRPC", registerGRPC(connections, services),
		"213 µs (3577/s)", "70 µs (7792/s)"},
	{"register-persistent", "register a persistent instance, HTTP", registerHTTP(false),
		"1620 µs (640/s)", "182 µs (5166/s)"},
	{"query-http", "query a service of 100 instances, HTTP", queryHTTP, "301 µs (2476/s)", "113 µs (4742/s)"},
	{"query-grpc", "query a service of 100 instances, gRPC", queryGRPC, "251 µs (2945/s)", "196 µs (3176/s)"},
	{"push", "a push to each of 100 subscribers, p50 / p99", push(serviceSize, changes),
		"500 µs, 585 / 618 ms", "200 µs, 769 / 784 ms"},
	{"register-connections", "register over one of 1,000 connections, gRPC", registerGRPC(1000, services), "", ""},
	{"register-services", "register in one of 10,000 services, gRPC", registerGRPC(connections, 10_000), "", ""},
	{"push-large", "a push of 10,000 instances to each of 100 subscribers, p50 / p99",
		push(10_000, fewChanges), "", ""},
	{"memory", "memory for 100,000 instances", memory, "107 MB", "98 MB"},
	{"boot", "start with 100,000 persistent instances on disk", boot, "", ""},
	{"sync", "restart and sync 100,000 ephemeral instances from a peer", syncing, "", ""},
}

// times returns a number of operations at the scale.
func (s settings) times(usual int) int { return max(connections, int(float64(usual)*s.scale)) }

// onNode runs measure on a fresh node.
func onNode(ctx context.Context, s settings, measure func(*node) (figure, error)) (f figure, err error) {
	addresses, err := loopback.Addresses(1)
	if err != nil {
		return f, err
	}
	n, err := startNode(ctx, s.registry, addresses[0], s.folder)
	if err != nil {
		return f, err
	}
	defer n.stop()
	return measure(n)
}

// instanceOf returns the i-th instance and its service, out of the given number of services.
func instanceOf(i, services int, ephemeral bool) (model.Service, model.Instance) {
	service := model.Service{
		Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: fmt.Sprintf("service-%03d", i%services),
	}
	return service, model.Instance{
		IP: fmt.Sprintf("10.%d.%d.%d", i>>16&255, i>>8&255, i&255), Port: 8080, Ephemeral: ephemeral,
	}
}

// asked returns the service that is queried and subscribed.
func asked() model.Service {
	return model.Service{Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: "asked"}
}

// timed runs an operation on all connections and measures the node's CPU time after a warm-up.
func timed(n *node, s settings, do func(worker, i int) error) (f figure, err error) {
	warm, measured := s.times(warmUps), s.times(operations)
	if err := spread(0, warm, do); err != nil {
		return f, err
	}
	before, err := n.processor()
	if err != nil {
		return f, err
	}
	began := time.Now()
	if err := spread(warm, warm+measured, do); err != nil {
		return f, err
	}
	took := time.Since(began)
	after, err := n.processor()
	if err != nil {
		return f, err
	}
	f.Processor = float64((after - before).Microseconds()) / float64(measured)
	f.Rate = float64(measured) / took.Seconds()
	return f, nil
}

// spread divides the operations in [first, last) among the workers.
func spread(first, last int, do func(worker, i int) error) error {
	var group errgroup.Group
	for worker := range connections {
		group.Go(func() error {
			for i := first + worker; i < last; i += connections {
				if err := do(worker, i); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// withConns dials count connections, calls use, and closes them.
func withConns[C io.Closer](
	count int, dial func(i int) (C, error), use func([]C) (figure, error),
) (f figure, err error) {
	var conns []C
	defer func() {
		for _, c := range conns {
			err = errors.Join(err, c.Close())
		}
	}()
	for i := range count {
		c, err := dial(i)
		if err != nil {
			return f, err
		}
		conns = append(conns, c)
	}
	return use(conns)
}

// withHTTP opens the connections to a node's HTTP API.
func withHTTP(ctx context.Context, n *node, use func([]*httpConn) (figure, error)) (figure, error) {
	return withConns(connections, func(int) (*httpConn, error) { return dialHTTP(ctx, n.address) }, use)
}

// withGRPC is withConns for SDK connections. pushed, if not nil, receives each push.
func withGRPC(
	ctx context.Context, n *node, count int, pushed func(int, []byte), use func([]*grpcConn) (figure, error),
) (figure, error) {
	return withConns(count, func(i int) (*grpcConn, error) {
		return dialGRPC(ctx, n.address, func(body []byte) {
			if pushed != nil {
				pushed(i, body)
			}
		})
	}, use)
}

// registerHTTP measures registrations of new instances over HTTP.
func registerHTTP(ephemeral bool) func(context.Context, settings) (figure, error) {
	return func(ctx context.Context, s settings) (figure, error) {
		return onNode(ctx, s, func(n *node) (figure, error) {
			return withHTTP(ctx, n, func(conns []*httpConn) (figure, error) {
				return timed(n, s, func(worker, i int) error {
					service, instance := instanceOf(i, services, ephemeral)
					return conns[worker].register(service, instance)
				})
			})
		})
	}
}

// registerGRPC measures repeated gRPC registrations. Each client has one instance in each service.
func registerGRPC(clients, services int) func(context.Context, settings) (figure, error) {
	return func(ctx context.Context, s settings) (figure, error) {
		return onNode(ctx, s, func(n *node) (figure, error) {
			return withGRPC(ctx, n, clients, nil, func(conns []*grpcConn) (figure, error) {
				return timed(n, s, func(_, i int) error {
					service, instance := instanceOf(i/clients, services, true)
					instance.Port += i % clients
					return conns[i%clients].register(ctx, service, instance)
				})
			})
		})
	}
}

// fill registers the queried service's instances. They are persistent, so they need no heartbeats.
func fill(ctx context.Context, n *node) error {
	_, err := withHTTP(ctx, n, func(conns []*httpConn) (figure, error) {
		return figure{}, spread(0, serviceSize, func(worker, i int) error {
			_, instance := instanceOf(i, services, false)
			return conns[worker].register(asked(), instance)
		})
	})
	time.Sleep(time.Second) // lists lag half a second behind registrations
	return err
}

func queryHTTP(ctx context.Context, s settings) (figure, error) {
	return onNode(ctx, s, func(n *node) (figure, error) {
		if err := fill(ctx, n); err != nil {
			return figure{}, err
		}
		return withHTTP(ctx, n, func(conns []*httpConn) (figure, error) {
			return timed(n, s, func(worker, _ int) error { return complete(serviceSize)(conns[worker].query(asked())) })
		})
	})
}

func queryGRPC(ctx context.Context, s settings) (figure, error) {
	return onNode(ctx, s, func(n *node) (figure, error) {
		if err := fill(ctx, n); err != nil {
			return figure{}, err
		}
		return withGRPC(ctx, n, connections, nil, func(conns []*grpcConn) (figure, error) {
			return timed(n, s, func(worker, _ int) error {
				return complete(serviceSize)(conns[worker].query(ctx, asked()))
			})
		})
	})
}
