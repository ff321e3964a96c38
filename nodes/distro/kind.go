package distro

import (
	"context"
	"sync/atomic"
	"time"

	"muster/model"
	"muster/nodes/imitation"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

const (
	// kindPatience is how long the first registration in a service waits for the peers.
	kindPatience = 500 * time.Millisecond
	// kindPause is how long a peer is not asked after it has failed to answer in time.
	kindPause = 3 * time.Second
)

// ServiceKindRequest asks a peer for the kind of a service's instances. Older nodes refuse it.
type ServiceKindRequest struct {
	Namespace string `json:"namespace"`
	Group     string `json:"groupName"`
	Name      string `json:"serviceName"`
}

// ServiceKindResponse is the response to a ServiceKindRequest.
type ServiceKindResponse struct {
	rpc.Result
	// InUse is true if the service has instances at the peer. Ephemeral is then its kind.
	InUse     bool `json:"inUse,omitempty"`
	Ephemeral bool `json:"ephemeral,omitempty"`
}

func (d *Distro) answerKind(_ context.Context, r *ServiceKindRequest) (ServiceKindResponse, error) {
	info, _ := d.config.Registry.Service(model.Service{Namespace: r.Namespace, Group: r.Group, Name: r.Name})
	return ServiceKindResponse{Result: rpc.OK(), InUse: info.Instances > 0, Ephemeral: info.Ephemeral}, nil
}

// CheckKind returns a registry.KindError if a service is of the other kind, or the error of ctx. If the service has no
// instances here, it asks the peers, because a registration that they have acknowledged may not have arrived yet. A
// peer that does not answer has no say, so that registrations stay available during a partition.
func (d *Distro) CheckKind(ctx context.Context, key model.Service, ephemeral bool) error {
	state := d.config.Registry
	if err := state.CheckKind(key, ephemeral); err != nil {
		return err
	}
	info, _ := state.Service(key)
	if info.Instances > 0 || d.config.Lists || state.Imitates(imitation.SkipsUnknownAddress) {
		return nil
	}
	targets := d.targets()
	answers := make(chan ServiceKindResponse, len(targets))
	var refused atomic.Bool
	for _, t := range targets {
		go func() { answers <- t.askKind(ctx, key, &refused) }()
	}
	for range targets {
		if answer := <-answers; answer.InUse && answer.Ephemeral != ephemeral {
			refused.Store(true)
			return registry.KindError{Service: key, Ephemeral: answer.Ephemeral}
		}
	}
	return ctx.Err()
}

// askKind returns the peer's answer, or the zero response if there is none. Once refused is set, nobody waits for the
// answer, so its absence says nothing about the peer.
func (t *target) askKind(ctx context.Context, key model.Service, refused *atomic.Bool) (response ServiceKindResponse) {
	missed := t.missedKind.Load()
	paused := missed != nil && time.Since(*missed) < kindPause
	if paused || !t.up() {
		return response
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// A deadline would make the pool doubt the connection, which Raft shares.
	timer := time.AfterFunc(kindPatience, cancel)
	defer timer.Stop()
	request := ServiceKindRequest{Namespace: key.Namespace, Group: key.Group, Name: key.Name}
	if err := t.distro.config.Peers.Call(ctx, t.peer, request, &response); err != nil {
		// A client with a short timeout gives up first, and its next attempt must not wait.
		if ctx.Err() != nil && !refused.Load() {
			t.missedKind.Store(new(time.Now()))
		}
		return ServiceKindResponse{}
	}
	return response
}
