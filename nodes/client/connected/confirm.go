package connected

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"muster/model"
	"muster/model/sleep"
	"muster/nodes/client"
)

const (
	// confirmTime is how long Confirm repeats each of its steps, and confirmPause the time between two attempts.
	confirmTime  = 15 * time.Second
	confirmPause = 200 * time.Millisecond
)

// Confirm checks that the gRPC port of each of options.Servers leads to the cluster of named, which is an HTTP client
// of the same servers. A port's address is only derived, so Confirm writes nothing to it: it registers an ephemeral
// instance over HTTP in a new namespace, looks for that at the port, and removes it even if ctx ends.
//
// It returns an answer for each server, whose Err is nil if the port is confirmed.
func Confirm(ctx context.Context, named *client.Client, options Options) []client.Answer {
	options.Namespace = fmt.Sprintf("muster-check-%016x", rand.Uint64())
	answers := make([]client.Answer, len(options.Servers))
	var confirming sync.WaitGroup
	for server := range answers {
		c := confirmation{
			named: named, options: options,
			service: model.Service{
				Namespace: options.Namespace, Group: model.DefaultGroup, Name: fmt.Sprint("port-", server+1),
			},
			instance: model.Instance{ // the address is reserved for documentation
				IP: "192.0.2.1", Port: 1024, Cluster: model.DefaultCluster, Weight: 1,
				Healthy: true, Enabled: true, Ephemeral: true,
			},
		}
		confirming.Go(func() { answers[server] = c.run(ctx, server) })
	}
	confirming.Wait()
	return answers
}

// confirmation is the trial write for one server's port.
type confirmation struct {
	named    *client.Client
	options  Options
	service  model.Service
	instance model.Instance
}

// run writes at a server, or at the next one that does not refuse, and looks at the server's port.
func (c confirmation) run(ctx context.Context, server int) (answer client.Answer) {
	uncanceled := context.WithoutCancel(ctx) // an abandoned write could arrive after its removal
	writer, mayExist, attempts := server, false, 0
	repeat(ctx, func() bool {
		if !mayExist {
			writer = (server + attempts) % len(c.options.Servers)
		}
		attempts++
		answer = c.named.Register(uncanceled, client.Only(writer), c.service, c.instance)
		mayExist = mayExist || answer.Outcome != model.Fail
		mayPass := answer.Status == 0 || answer.Status >= http.StatusInternalServerError
		return answer.Err == nil || !mayPass && attempts >= len(c.options.Servers)
	})
	if answer.Err == nil {
		answer = c.look(ctx, server, writer)
	} else {
		answer.Err = fmt.Errorf("a trial write over HTTP failed: %w", answer.Err)
	}
	if mayExist {
		answer.Err = errors.Join(answer.Err, c.remove(uncanceled, client.Only(writer)))
	}
	return answer
}

// look waits until a server's gRPC port lists the instance.
func (c confirmation) look(ctx context.Context, server, writer int) (answer client.Answer) {
	options := c.options
	options.Servers = options.Servers[server : server+1]
	port, err := New(options)
	if err != nil {
		return client.Answer{Err: err}
	}
	defer port.Close()
	repeat(ctx, func() bool {
		var listing client.Listing
		if listing, answer = port.List(ctx, c.service, model.ReadLocal); answer.Err != nil {
			answer.Err = fmt.Errorf("%s: %w", port.addresses[0], answer.Err)
		} else if len(listing.Instances) == 0 {
			answer.Err = fmt.Errorf("after %v, %s does not list an instance that was registered at %s, "+
				"so it may lead to another cluster", confirmTime, port.addresses[0], c.options.Servers[writer])
		}
		return answer.Err == nil || answer.Status == http.StatusForbidden
	})
	return answer
}

// remove deregisters the instance until it is no longer listed. It also deletes the service if the login may. Otherwise
// that expires.
func (c confirmation) remove(ctx context.Context, route client.Route) (err error) {
	repeat(ctx, func() bool {
		removal := c.named.Deregister(ctx, route, c.service, c.instance)
		listed, answer := c.named.List(ctx, route, c.service, model.ReadLocal)
		if err = errors.Join(removal.Err, answer.Err); err == nil && len(listed) > 0 {
			err = errors.New("it is still listed")
		}
		return err == nil
	})
	if err != nil {
		return fmt.Errorf("%s of %s may be left until it expires: %w", c.instance.Address(), c.service, err)
	}
	repeat(ctx, func() bool { // a node refuses while its own view still has the instance
		return c.named.DeleteService(ctx, route, c.service).Status != http.StatusBadRequest
	})
	return nil
}

// repeat calls isDone until it returns true, confirmTime has passed, or ctx ends.
func repeat(ctx context.Context, isDone func() bool) {
	for end := time.Now().Add(confirmTime); !isDone() && ctx.Err() == nil && time.Now().Before(end); {
		sleep.For(ctx, confirmPause)
	}
}
