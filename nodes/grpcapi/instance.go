package grpcapi

import (
	"context"
	"errors"
	"fmt"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// validate validates a registration of either kind and returns the instance's id (Nacos: Service.newService,
// InstanceUtil.setInstanceIdIfEmpty). refused is set if authorization or the parameter check fails.
func (h handlers) validate(ctx context.Context, r *InstanceRequest) (id string, refused *rpc.Result, err error) {
	if result, denied := h.refuses(ctx, r.named, auth.Write); denied {
		return "", &result, nil
	}
	if err := h.options.Rules.Check(r.Instance.with(r.params())); err != nil {
		result := refusal(err)
		return "", &result, nil
	}
	if err := r.complete(); err != nil {
		return "", nil, err
	}
	if r.Instance != nil {
		if id, err = r.Instance.instanceID(r.key()); err != nil {
			return "", nil, err
		}
	}
	if r.Type == nil {
		return "", nil, broken(nullType)
	}
	if *r.Type != registerInstance && *r.Type != deregisterInstance {
		return "", nil, invalid("Unsupported request type " + *r.Type)
	}
	return id, nil, nil
}

// instance answers InstanceRequest.
func (h handlers) instance(ctx context.Context, r *InstanceRequest) (InstanceResponse, error) {
	id, refused, err := h.validate(ctx, r)
	if err != nil || refused != nil {
		return refusedInstance(refused), err
	}
	client := rpc.CallerOf(ctx).ConnectionID
	if *r.Type == registerInstance {
		if r.Instance == nil {
			return InstanceResponse{}, invalid("Instance can not be null.")
		}
		if err := r.Instance.legal(); err != nil {
			return InstanceResponse{}, err
		}
		if err := r.inNamespace(); err != nil {
			return InstanceResponse{}, err
		}
		err = h.publish(ctx, r.key(), r.Instance.published(id))
	} else if r.Namespace != nil { // without a namespace there is nothing to remove
		err = h.writeUnlessAbandoned(ctx, func() error {
			return h.options.Registry.DeregisterConnected(client, r.key())
		})
	}
	if err != nil {
		return InstanceResponse{}, translated(err, client)
	}
	if r.Instance == nil { // Nacos deregisters first, and fails afterwards
		return InstanceResponse{}, broken(nullDeregister)
	}
	return InstanceResponse{rpc.OK(), *r.Type}, nil
}

// publish replaces the caller's instances of a service.
func (h handlers) publish(ctx context.Context, service model.Service, instances ...registry.Published) error {
	if err := h.checkKind(ctx, service, true); err != nil {
		return err
	}
	client := rpc.CallerOf(ctx).ConnectionID
	return h.writeUnlessAbandoned(ctx, func() error {
		return h.options.Registry.PublishConnected(client, service, instances...)
	})
}

// checkKind returns a KindError if the service is of the other kind, at another node or here.
func (h handlers) checkKind(ctx context.Context, service model.Service, ephemeral bool) error {
	if h.options.CheckKind != nil {
		if err := h.options.CheckKind(ctx, service, ephemeral); err != nil {
			return err
		}
	}
	return h.options.Registry.CheckKind(service, ephemeral)
}

// writeUnlessAbandoned calls write, or returns the context's error if the client has canceled the request. Requests run
// concurrently, so an abandoned write could otherwise undo the client's next one for as long as the connection lasts.
// That can still happen to a client that gives up without canceling.
func (h handlers) writeUnlessAbandoned(ctx context.Context, write func() error) error {
	h.writing.Lock()
	defer h.writing.Unlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	return write()
}

func refusedInstance(refused *rpc.Result) InstanceResponse {
	if refused == nil {
		return InstanceResponse{}
	}
	return InstanceResponse{Result: *refused}
}

// persistent answers PersistentInstanceRequest. A deregistration always goes through Raft, because this node may be
// behind.
func (h handlers) persistent(ctx context.Context, request *PersistentInstanceRequest) (InstanceResponse, error) {
	r := (*InstanceRequest)(request)
	id, refused, err := h.validate(ctx, r)
	if err != nil || refused != nil {
		return refusedInstance(refused), err
	}
	if r.Instance == nil {
		return InstanceResponse{}, broken(nullPersistent)
	}
	if err := r.inNamespace(); err != nil {
		if *r.Type == deregisterInstance { // there is nothing to remove
			return InstanceResponse{rpc.OK(), *r.Type}, nil
		}
		return InstanceResponse{}, err
	}
	instance := r.Instance.published(id)
	command := registry.Command{
		Kind: registry.DeregisterPersistent, Service: r.key(),
		Instance: &registry.Published{IP: instance.IP, Port: instance.Port}, MakesService: true,
	}
	if *r.Type == registerInstance {
		if err := h.checkKind(ctx, r.key(), false); err != nil {
			return InstanceResponse{}, translated(err, "")
		}
		command = registry.Command{Kind: registry.RegisterPersistent, Service: r.key(), Instance: &instance}
	}
	if err := h.options.Propose(ctx, command); err != nil {
		return InstanceResponse{}, translated(err, "")
	}
	return InstanceResponse{rpc.OK(), *r.Type}, nil
}

// maxBatch is how many instances a connection may publish of a service. Nacos's only limit is the size of the request.
const maxBatch = 10000

// batch answers BatchInstanceRequest.
func (h handlers) batch(ctx context.Context, r *BatchInstanceRequest) (BatchInstanceResponse, error) {
	if len(r.Instances) > maxBatch {
		return BatchInstanceResponse{},
			invalid(fmt.Sprintf("the batch has %d instances, but the limit is %d", len(r.Instances), maxBatch))
	}
	if err := r.check(h.options.Rules); err != nil { // before authorization, as in Nacos
		return BatchInstanceResponse{Result: refusal(err)}, nil
	}
	if result, denied := h.refuses(ctx, r.named, auth.Write); denied {
		return BatchInstanceResponse{Result: result}, nil
	}
	if err := r.complete(); err != nil {
		return BatchInstanceResponse{}, err
	}
	published, err := publishedOf(r.Instances, r.key())
	if err != nil {
		return BatchInstanceResponse{}, err
	}
	if r.Type == nil {
		return BatchInstanceResponse{}, broken(nullType)
	}
	if *r.Type != batchRegister {
		return BatchInstanceResponse{}, invalid("Unsupported request type " + *r.Type)
	}
	if err := r.inNamespace(); err != nil {
		return BatchInstanceResponse{}, err
	}
	client := rpc.CallerOf(ctx).ConnectionID
	if r.Instances == nil {
		if err := h.options.Registry.Enter(client, r.key()); err != nil {
			return BatchInstanceResponse{}, translated(asBatch(err), client)
		}
		return BatchInstanceResponse{}, broken(nullInstances)
	}
	if err := h.publish(ctx, r.key(), published...); err != nil {
		return BatchInstanceResponse{}, translated(asBatch(err), client)
	}
	return BatchInstanceResponse{rpc.OK(), *r.Type}, nil
}

// asBatch marks a KindError as that of a batch.
func asBatch(err error) error {
	var kind registry.KindError
	if errors.As(err, &kind) {
		kind.Batch = true
		return kind
	}
	return err
}

func publishedOf(instances []*instance, service model.Service) ([]registry.Published, error) {
	list := make([]registry.Published, 0, len(instances))
	for _, i := range instances {
		id, err := i.instanceID(service)
		if err != nil {
			return nil, err
		}
		list = append(list, i.published(id))
	}
	return list, nil
}
