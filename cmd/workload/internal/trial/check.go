//go:build !wasip1

package trial

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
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
// to a new namespace, which it empties even if ctx ends.
func Check(
	ctx context.Context, cluster protocol.Cluster, over model.Protocol, options CheckOptions, output io.Writer,
	log *slog.Logger,
) error {
	namespace := fmt.Sprintf("muster-check-%016x", rand.Uint64())
	load := model.Load{Protocol: over, Timeout: checkTimeout, Namespace: namespace}
	c := check{worker.Config{Cluster: cluster, Load: load}, options.Persistent}
	answers, wrote := make([]client.Answer, len(cluster.Nodes)), make([]bool, len(cluster.Nodes))
	if cluster.Driver != nil {
		ctx = context.WithoutCancel(ctx) // an abandoned write could arrive after the clean-up
	}
	if options.Confined {
		if err := confined(ctx, c.Config, c.Services().Named("confined"), *c.operation(0).Instance); err != nil {
			return c.report(output, 0, client.Answer{Err: err}, true)
		}
	}
	var checking sync.WaitGroup
	for i := range cluster.Nodes {
		checking.Go(func() { answers[i], wrote[i] = c.atNode(ctx, i) })
	}
	checking.Wait()
	job := cleanup.Job{Cluster: cluster, Load: load, Log: log}
	for node := range cluster.Nodes {
		if wrote[node] {
			job.Written = append(job.Written, c.operation(node))
		}
	}
	if err := job.RemoveWritten(ctx, options.Persistent); err != nil {
		return fmt.Errorf("emptying the namespace %s: %w", namespace, err)
	}
	for i, answer := range answers {
		if answer.Err == nil {
			continue
		}
		if err := c.report(output, i, answer, false); err != nil {
			return err
		}
	}
	return nil
}

// report prints the failure of a call at a node. isFatal is set if no run may follow it.
func (c check) report(output io.Writer, node int, answer client.Answer, isFatal bool) error {
	return json.NewEncoder(output).Encode(map[string]any{
		"node": node, "status": answer.Status, "error": c.Cluster.Redact(answer.Err.Error()), "fatal": isFatal,
		"denied": errors.Is(answer.Err, access.ErrDenied) || errors.Is(answer.Err, login.ErrRefused) ||
			answer.Status == http.StatusUnauthorized || answer.Status == http.StatusForbidden,
	})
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
