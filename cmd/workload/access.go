//go:build !wasip1

package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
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

const (
	// checkNamespace is where check writes. It is always the same, so that checks leave no growing trail.
	checkNamespace = "muster-check"
	// checkTimeout limits each call of check.
	checkTimeout = 5 * time.Second
)

// check makes a client's calls once at each node, and prints a line of JSON for each node at which one fails.
func (p process) check(ctx context.Context, protocol model.Protocol, persistent bool, output io.Writer) error {
	p.load = model.Load{Protocol: protocol, Timeout: checkTimeout, Namespace: checkNamespace}
	answers := make([]client.Answer, len(p.nodes))
	var checking sync.WaitGroup
	for i := range p.nodes {
		checking.Go(func() { answers[i] = p.checkNode(ctx, i, persistent) })
	}
	checking.Wait()
	if persistent && slices.ContainsFunc(answers, func(a client.Answer) bool { return a.Err == nil }) {
		_ = p.cleanOnce(ctx, []model.Service{p.named("check")}, map[string]bool{}) // the next check tries again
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

// checkNode returns the first answer that is an error.
func (p process) checkNode(ctx context.Context, node int, persistent bool) client.Answer {
	w, err := p.worker(newHistory(io.Discard, func(error) {}), time.Now(), "check", checkTimeout)
	if err != nil {
		return client.Answer{Err: err}
	}
	defer w.close()
	w.preferred = node
	if err := p.connect(w, checkNamespace, nil); err != nil {
		return client.Answer{Err: err}
	}
	// The address is reserved for documentation. The port keeps concurrent checks apart.
	operation := model.Record{Service: p.named("check"), Ephemeral: !persistent, Instance: &model.Instance{
		IP: "192.0.2.1", Port: 1024 + rand.IntN(60_000), Cluster: model.DefaultCluster, Weight: 1,
		Healthy: true, Enabled: true, Ephemeral: !persistent,
	}}
	calls := []model.Call{model.Register, model.Query, model.Deregister}
	if p.driver == nil {
		// Nacos would keep the service of a registration. Removing an unknown instance needs the same permission.
		operation.Call = model.Deregister
		if w.pinned != nil { // a connection removes only the ephemeral instances that it has registered
			operation.Ephemeral, operation.Instance.Ephemeral = false, false
		}
		if _, answer := w.atNode(ctx, node, operation); answer.Err != nil {
			return answer
		}
		calls = []model.Call{model.Query}
	} else {
		operation.Read = model.ReadLinearizable // Consul reports that it hides an instance only once it has one
	}
	for _, operation.Call = range calls {
		if answer := w.ask(ctx, node, operation); answer.Err != nil {
			return answer
		}
	}
	return client.Answer{}
}
