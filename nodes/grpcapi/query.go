package grpcapi

import (
	"context"
	"fmt"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/push"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// query answers ServiceQueryRequest. An unknown service has no hosts.
func (h handlers) query(ctx context.Context, r *ServiceQueryRequest) (QueryServiceResponse, error) {
	if err := h.options.Rules.Check(r.params()); err != nil {
		return QueryServiceResponse{Result: refusal(err)}, nil
	}
	if result, denied := h.refuses(ctx, r.named, auth.Read); denied {
		return QueryServiceResponse{Result: result}, nil
	}
	clusters := text(r.Cluster)
	info := push.ServiceInfo{Name: r.Service, Group: r.Group, Clusters: &clusters, HealthyOnly: r.HealthyOnly}
	info.Stamp = h.options.Registry.Timestamp()
	view, err := h.view(ctx, r)
	if err != nil {
		return QueryServiceResponse{}, err
	}
	return QueryServiceResponse{rpc.OK(), info.Attached(h.options.Registry, view)}, nil
}

// view returns the service in the query's read mode.
func (h handlers) view(ctx context.Context, r *ServiceQueryRequest) (*registry.View, error) {
	switch {
	case r.Read == "" || r.Read == model.ReadLocal:
		return h.options.Registry.View(r.key()), nil
	case r.Read != model.ReadLinearizable || h.options.Barrier == nil:
		return nil, invalid(fmt.Sprintf("Param 'read' is illegal, %q: must be local or linearizable", string(r.Read)))
	}
	if err := h.options.Barrier(ctx); err != nil {
		return nil, broken("linearizable read unavailable: " + err.Error() +
			"; use read=local to read from this node's memory")
	}
	return h.options.Registry.FreshView(r.key()), nil
}

// list answers ServiceListRequest.
func (h handlers) list(ctx context.Context, r *ServiceListRequest) (ServiceListResponse, error) {
	if err := h.options.Rules.Check(r.params()); err != nil {
		return ServiceListResponse{Result: refusal(err)}, nil
	}
	group := named{Namespace: r.Namespace, Group: r.Group} // naming a service does not narrow the list
	if result, denied := h.refuses(ctx, group, auth.Read); denied {
		return ServiceListResponse{Result: result}, nil
	}
	if r.Namespace == nil {
		return ServiceListResponse{}, broken(nullNamespace)
	}
	names := []string{}
	for _, service := range h.options.Registry.Services(r.key().Namespace) {
		if r.Group != nil && service.Service.Group == *r.Group {
			names = append(names, service.Service.Name)
		}
	}
	page := names[min(max((r.Page-1)*r.Size, 0), len(names)):]
	if first := len(names) - len(page); r.Size < 0 && len(page) > 0 {
		return ServiceListResponse{}, broken(fmt.Sprintf("fromIndex(%d) > toIndex(%d)", first, first+r.Size))
	}
	return ServiceListResponse{Result: rpc.OK(), Count: len(names), Names: page[:min(max(r.Size, 0), len(page))]}, nil
}

// subscribe answers SubscribeServiceRequest.
func (h handlers) subscribe(ctx context.Context, r *SubscribeServiceRequest) (SubscribeServiceResponse, error) {
	if err := h.options.Rules.Check(r.withClusters(r.Clusters)); err != nil {
		return SubscribeServiceResponse{Result: refusal(err)}, nil
	}
	if result, denied := h.refuses(ctx, r.named, auth.Read); denied {
		return SubscribeServiceResponse{Result: result}, nil
	}
	if err := r.complete(); err != nil {
		return SubscribeServiceResponse{}, err
	}
	client := rpc.CallerOf(ctx).ConnectionID
	info := push.ServiceInfo{Name: r.Service, Group: r.Group, Clusters: r.Clusters}
	info.Stamp = h.options.Registry.Timestamp()
	response := SubscribeServiceResponse{rpc.OK(), info.Attached(h.options.Registry, h.options.Registry.View(r.key()))}
	response.Message = "success"
	var err error
	if r.Subscribe {
		err = h.options.Registry.Subscribe(client, registry.Subscription{Service: r.key(), Clusters: r.Clusters})
	} else {
		err = h.options.Registry.Unsubscribe(client, r.key())
	}
	if err != nil {
		return SubscribeServiceResponse{}, translated(err, client)
	}
	return response, nil
}
