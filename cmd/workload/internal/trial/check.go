//go:build !wasip1

package trial

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"muster/cmd/workload/internal/cleanup"
	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/login"
	"muster/registries/access"
)

// checkTimeout limits each call of Check.
const checkTimeout = 5 * time.Second

// check is the state of one Check.
type check struct {
	worker.Config
	persistent bool
}

// Check makes a client's calls once at each node, and prints a line of JSON for each node at which one fails. It writes
// to a new namespace, which it empties even if ctx ends. It returns an error if it cannot.
func Check(
	ctx context.Context, cluster protocol.Cluster, over model.Protocol, options CheckOptions, output io.Writer,
) error {
	namespace := fmt.Sprintf("muster-check-%016x", rand.Uint64())
	load := model.Load{Protocol: over, Timeout: checkTimeout, Namespace: namespace}
	c := check{worker.Config{Cluster: cluster, Load: load}, options.Persistent}
	answers, wrote := make([]client.Answer, len(cluster.Nodes)), make([]bool, len(cluster.Nodes))
	if cluster.Driver != nil {
		ctx = context.WithoutCancel(ctx) // an abandoned write could arrive after the clean-up
	}
	defer cluster.RevokeLeases(load)
	if options.Confined {
		if err := confined(ctx, c.Config, c.Services().Named("confined"), *c.operation(0).Instance); err != nil {
			return c.report(output, []client.Answer{{Err: err}}, true)
		}
	}
	if options.ConfirmOver != "" {
		confirmed, err := cluster.ConfirmGRPC(ctx, options.ConfirmOver, 2*checkTimeout) // it includes the first login
		if err != nil {
			return err
		}
		if slices.ContainsFunc(confirmed, func(a client.Answer) bool { return a.Err != nil }) {
			return c.report(output, confirmed, true)
		}
	}
	var checking sync.WaitGroup
	for i := range cluster.Nodes {
		checking.Go(func() { answers[i], wrote[i] = c.atNode(ctx, i) })
	}
	checking.Wait()
	return errors.Join(c.clean(ctx, wrote), c.report(output, answers, false))
}

// clean empties the namespace through the nodes that may have taken a write.
func (c check) clean(ctx context.Context, wrote []bool) error {
	job := cleanup.Job{Cluster: c.Cluster, IsSettled: true}
	job.Cluster.Nodes = nil
	for i, node := range c.Cluster.Nodes {
		if wrote[i] {
			job.Cluster.Nodes = append(job.Cluster.Nodes, node)
			job.Written = append(job.Written, c.operation(i))
		}
	}
	if len(job.Written) == 0 {
		return nil
	}
	if err := job.Run(ctx, c.Load.Namespace); err != nil {
		return fmt.Errorf("the clean-up of the namespace %s is incomplete: %w; delete the rest by hand",
			c.Load.Namespace, err)
	}
	return nil
}

// report prints the failures among the nodes' answers. isFatal is set if no run may follow them.
func (c check) report(output io.Writer, answers []client.Answer, isFatal bool) error {
	for node, answer := range answers {
		if answer.Err == nil {
			continue
		}
		if err := json.NewEncoder(output).Encode(map[string]any{
			"node": node, "status": answer.Status, "error": c.Cluster.Redact(answer.Err.Error()), "fatal": isFatal,
			"denied": errors.Is(answer.Err, access.ErrDenied) || errors.Is(answer.Err, login.ErrRefused) ||
				answer.Status == http.StatusUnauthorized || answer.Status == http.StatusForbidden,
		}); err != nil {
			return err
		}
	}
	return nil
}

// operation returns the service and the instance of the check at a node. The address is reserved for
// documentation.
func (c check) operation(node int) model.Record {
	return model.Record{Service: c.Services().Named("check"), Ephemeral: !c.persistent, Instance: &model.Instance{
		IP: "192.0.2.1", Port: 1024 + node, Cluster: model.DefaultCluster, Weight: 1,
		Healthy: true, Enabled: true, Ephemeral: !c.persistent,
	}}
}

// atNode returns the first answer that is an error, and whether it may have registered an instance.
func (c check) atNode(ctx context.Context, node int) (_ client.Answer, wrote bool) {
	w, err := c.NewWorker(history.Discard(), time.Now(), "check", checkTimeout)
	if err != nil {
		return client.Answer{Err: err}, false
	}
	defer w.Close()
	w.Preferred = node
	if err := w.Connect(c.Load.Namespace, nil); err != nil {
		return client.Answer{Err: err}, false
	}
	operation := c.operation(node)
	calls := []model.Call{model.Register, model.Query, model.Deregister}
	if w.Driven == nil {
		// Nacos would keep the service of a registration. Removing an unknown instance needs the same permission.
		operation.Call = model.Deregister
		if w.OnlyGRPC() { // a connection removes only the ephemeral instances that it has registered
			operation.Ephemeral, operation.Instance.Ephemeral = false, false
		}
		if _, answer := w.AtNode(ctx, node, operation); answer.Err != nil {
			return answer, false
		}
		calls = []model.Call{model.Query}
	} else {
		operation.Read = model.ReadLinearizable // Consul reports that it hides an instance only once it has one
		if answer := awaitRead(ctx, w, node, operation); answer.Err != nil {
			return answer, false // a clean-up could not look here
		}
	}
	for _, operation.Call = range calls {
		answer := w.Ask(ctx, node, operation)
		if operation.Call == model.Register {
			wrote = answer.Outcome != model.Fail && !errors.Is(answer.Err, access.ErrDenied)
		}
		if answer.Err != nil {
			return answer, wrote
		}
	}
	return client.Answer{}, wrote
}

// awaitRead lists the service of an operation until a node answers or denies it. A NATS server needs a moment to serve
// a bucket that the first client has just created.
func awaitRead(ctx context.Context, w *worker.Worker, node int, operation model.Record) client.Answer {
	operation.Call = model.Query
	for end := time.Now().Add(checkTimeout); ; time.Sleep(trialPause) {
		_, answer := w.AtNode(ctx, node, operation)
		if answer.Err == nil || errors.Is(answer.Err, access.ErrDenied) || time.Now().After(end) {
			return answer
		}
	}
}
