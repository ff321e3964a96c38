package grpcapi

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/paramcheck"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// The messages of Nacos's NullPointerExceptions.
const (
	nullType       = `Cannot invoke "String.hashCode()" because "<local4>" is null`
	nullInstance   = `Cannot invoke "com.alibaba.nacos.api.naming.pojo.Instance.getIp()" because "instance" is null`
	nullInstances  = `Cannot invoke "java.util.List.iterator()" because "instances" is null`
	nullNamespace  = `Cannot invoke "Object.hashCode()" because "key" is null`
	nullDeregister = `Cannot invoke "com.alibaba.nacos.api.naming.pojo.Instance.getIp()" because the return value of ` +
		`"com.alibaba.nacos.api.naming.remote.request.InstanceRequest.getInstance()" is null`
	nullPersistent = `Cannot invoke "com.alibaba.nacos.api.naming.pojo.Instance.toInetAddr()" because "instance" ` +
		`is null`
)

func broken(message string) error  { return &rpc.Error{Code: rpc.CodeServer, Message: message} }
func invalid(message string) error { return &rpc.Error{Code: rpc.CodeInvalid, Message: message} }

// refusal returns the result of a failed parameter check. It is sent in the request's usual response type.
func refusal(err error) rpc.Result {
	return rpc.Result{
		ResultCode: rpc.ResultFail, ErrorCode: rpc.CodeInvalid, Message: "Param check invalid:" + err.Error(),
	}
}

// params returns the service's parameters for the check.
func (n named) params() paramcheck.Params {
	return paramcheck.Params{Namespace: text(n.Namespace), Service: text(n.Service), Group: text(n.Group)}
}

// with adds the instance's parameters to p. The instance may be nil.
func (i *instance) with(p paramcheck.Params) paramcheck.Params {
	if i != nil {
		p.IP, p.Port, p.Clusters, p.Metadata = text(i.IP), strconv.Itoa(i.Port), []string{text(i.Cluster)}, i.Metadata
	}
	return p
}

// check checks a batch, and then each of its instances, which may name a service, too (Nacos:
// BatchInstanceRequestParamExtractor).
func (r *BatchInstanceRequest) check(rules paramcheck.Rules) error {
	if slices.Contains(r.Instances, nil) {
		//lint:ignore ST1005 these are Nacos's own words
		return errors.New(nullInstance)
	}
	if err := rules.Check(r.params()); err != nil {
		return err
	}
	for _, i := range r.Instances {
		if err := rules.Check(i.with(paramcheck.Params{Service: text(i.Service)})); err != nil {
			return err
		}
	}
	return nil
}

// withClusters is like params, and adds a comma-separated list of clusters.
func (n named) withClusters(clusters *string) paramcheck.Params {
	p := n.params()
	if clusters != nil {
		p.Clusters = strings.Split(*clusters, ",")
	}
	return p
}

// params returns a query's parameters for the check (Nacos: ServiceQueryRequestParamExtractor).
func (r *ServiceQueryRequest) params() paramcheck.Params {
	p := r.withClusters(r.Cluster)
	p.Port = strconv.Itoa(r.UDPPort)
	return p
}

// complete rejects a blank service or group (Nacos: NamingUtils.getGroupedName).
func (n named) complete() error {
	switch {
	case strings.TrimSpace(text(n.Service)) == "":
		return broken("Param 'serviceName' is illegal, serviceName is blank")
	case strings.TrimSpace(text(n.Group)) == "":
		return broken("Param 'groupName' is illegal, groupName is blank")
	}
	return nil
}

// inNamespace rejects an absent namespace, without a message as in Nacos. An empty one is the public one.
func (n named) inNamespace() error {
	if n.Namespace == nil {
		return broken("")
	}
	return nil
}

// instanceID returns the instance's id, or generates one. The instance's own service name wins over the request's
// (Nacos: InstanceUtil.setInstanceIdIfEmpty).
func (i instance) instanceID(service model.Service) (string, error) {
	if i.ID != "" {
		return i.ID, nil
	}
	name := text(i.Service)
	if strings.TrimSpace(name) == "" {
		name = service.GroupedName()
	}
	id, err := registry.NewInstanceID(jackson.OrNull(i.IP), i.Port, jackson.OrNull(i.Cluster), name, i.Metadata)
	if err != nil {
		return "", broken(err.Error())
	}
	return id, nil
}

// legal rejects an invalid cluster name or inconsistent heartbeat times.
func (i instance) legal() error {
	if err := paramcheck.CheckInstance(i.Metadata, text(i.Cluster)); err != nil {
		return invalid(err.Error())
	}
	return nil
}

// codeDisconnected is NacosException.CLIENT_DISCONNECT.
const codeDisconnected = -401

// translated converts a registry error to Nacos's wording (NacosRuntimeException, whose messages end in a space).
func translated(err error, clientID string) error {
	wrap := func(code int, message string) error {
		return &rpc.Error{Code: code, Message: "errCode: " + strconv.Itoa(code) + ", errMsg: " + message + " "}
	}
	var kind registry.KindError
	switch {
	case errors.Is(err, registry.ErrNotConnected):
		return wrap(codeDisconnected,
			"Client ["+clientID+"] connection already disconnect, can't register ephemeral instance.")
	case errors.As(err, &kind):
		return wrap(rpc.CodeInvalid, kind.Error())
	case errors.Is(err, registry.ErrWeight):
		return wrap(rpc.CodeInvalid, err.Error())
	case errors.Is(err, registry.ErrFull):
		return wrap(rpc.CodeFull, err.Error())
	}
	return err
}
