//go:build !wasip1

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/login"
	"muster/registries/access"
)

// readAccess takes the TLS settings and the login from the environment.
func (p *process) readAccess(registry string) (err error) {
	scheme, _, _ := strings.Cut(p.nodes[0].URL, "://")
	if p.access, err = access.Read(registry, access.Addresses{Scheme: scheme}, os.Getenv); err != nil {
		return err
	}
	if p.access.HasLogin() {
		p.redact = p.access.Redactor()
	}
	if p.access.GRPC != nil {
		p.dialGRPC = access.Over(p.access.GRPC, (&net.Dialer{KeepAlive: -1}).DialContext)
	}
	return nil
}

// checkTimeout limits each call of check.
const checkTimeout = 5 * time.Second

// check makes a client's calls once at each node, and prints a line of JSON for each node at which one fails. It writes
// to a new namespace, which it empties even if ctx ends.
func (p process) check(
	ctx context.Context, protocol model.Protocol, persistent bool, output io.Writer, log *slog.Logger,
) error {
	namespace := fmt.Sprintf("muster-check-%016x", rand.Uint64())
	p.load = model.Load{Protocol: protocol, Timeout: checkTimeout, Namespace: namespace}
	answers, wrote := make([]client.Answer, len(p.nodes)), make([]bool, len(p.nodes))
	if p.driver != nil {
		ctx = context.WithoutCancel(ctx) // an abandoned write could arrive after the clean-up
	}
	var checking sync.WaitGroup
	for i := range p.nodes {
		checking.Go(func() { answers[i], wrote[i] = p.checkNode(ctx, i, persistent) })
	}
	checking.Wait()
	for node := range p.nodes {
		if wrote[node] {
			p.written = append(p.written, p.checkOperation(node, persistent))
		}
	}
	if err := p.cleanCheck(ctx, persistent, log); err != nil {
		return fmt.Errorf("emptying the namespace %s: %w", namespace, err)
	}
	for i, answer := range answers {
		if answer.Err == nil {
			continue
		}
		err := json.NewEncoder(output).Encode(map[string]any{
			"node": i, "status": answer.Status, "error": p.redacted(answer.Err.Error()),
			"denied": errors.Is(answer.Err, access.ErrDenied) || errors.Is(answer.Err, login.ErrRefused) ||
				answer.Status == http.StatusUnauthorized || answer.Status == http.StatusForbidden,
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// cleanCheck removes what a check has written. It returns an error if a persistent instance may be left.
func (p process) cleanCheck(ctx context.Context, persistent bool, log *slog.Logger) error {
	if len(p.written) == 0 {
		return nil
	}
	services := []model.Service{p.written[0].Service}
	var err error
	if persistent {
		err = p.cleanPersistent(ctx, services)
	} else {
		err = p.cleanOnce(ctx, services, map[string]bool{})
	}
	if err != nil { // after an interrupt, only this warning reaches the user
		log.Warn("workload.left", "namespace", p.load.Namespace, "error", p.redacted(err.Error()))
	}
	if !persistent {
		return nil
	}
	return err
}

// checkOperation returns the service and the instance of the check at a node. The address is reserved for
// documentation.
func (p process) checkOperation(node int, persistent bool) model.Record {
	return model.Record{Service: p.named("check"), Ephemeral: !persistent, Instance: &model.Instance{
		IP: "192.0.2.1", Port: 1024 + node, Cluster: model.DefaultCluster, Weight: 1,
		Healthy: true, Enabled: true, Ephemeral: !persistent,
	}}
}

// checkNode returns the first answer that is an error, and whether it may have registered an instance.
func (p process) checkNode(ctx context.Context, node int, persistent bool) (_ client.Answer, wrote bool) {
	w, err := p.worker(newHistory(io.Discard, func(error) {}), time.Now(), "check", checkTimeout)
	if err != nil {
		return client.Answer{Err: err}, false
	}
	defer w.close()
	w.preferred = node
	if err := p.connect(w, p.load.Namespace, nil); err != nil {
		return client.Answer{Err: err}, false
	}
	operation := p.checkOperation(node, persistent)
	calls := []model.Call{model.Register, model.Query, model.Deregister}
	if p.driver == nil {
		// Nacos would keep the service of a registration. Removing an unknown instance needs the same permission.
		operation.Call = model.Deregister
		if w.pinned != nil { // a connection removes only the ephemeral instances that it has registered
			operation.Ephemeral, operation.Instance.Ephemeral = false, false
		}
		if _, answer := w.atNode(ctx, node, operation); answer.Err != nil {
			return answer, false
		}
		calls = []model.Call{model.Query}
	} else {
		operation.Read = model.ReadLinearizable // Consul reports that it hides an instance only once it has one
	}
	for _, operation.Call = range calls {
		answer := w.ask(ctx, node, operation)
		if operation.Call == model.Register {
			wrote = answer.Outcome != model.Fail && !errors.Is(answer.Err, access.ErrDenied)
		}
		if answer.Err != nil {
			return answer, wrote
		}
	}
	return client.Answer{}, wrote
}
