package grpcapi

import (
	"cmp"
	"fmt"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/push"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// named identifies the service of a naming request (Nacos: AbstractNamingRequest). Absent fields are nil.
type named struct {
	rpc.Request
	Namespace *string `json:"namespace"`
	Service   *string `json:"serviceName"`
	Group     *string `json:"groupName"`
}

// key returns the service, with absent parts empty. An empty namespace is the public one, as over HTTP.
func (n named) key() model.Service {
	service := model.Service{Group: text(n.Group), Name: text(n.Service)}
	if n.Namespace != nil {
		service.Namespace = cmp.Or(*n.Namespace, model.DefaultNamespace)
	}
	return service
}

func text(value *string) string {
	if value == nil {
		return ""
	}
	return *value
}

// The kinds of registrations (Nacos: NamingRemoteConstants).
const (
	registerInstance   = "registerInstance"
	deregisterInstance = "deregisterInstance"
	batchRegister      = "batchRegisterInstance"
)

// InstanceRequest registers or deregisters an ephemeral instance of the caller's.
type InstanceRequest struct {
	named
	Type     *string   `json:"type"`
	Instance *instance `json:"instance"`
}

// PersistentInstanceRequest registers or deregisters a persistent instance, which belongs to no connection.
type PersistentInstanceRequest InstanceRequest

// InstanceResponse answers InstanceRequest and PersistentInstanceRequest.
type InstanceResponse struct {
	rpc.Result
	Type string `json:"type,omitempty"`
}

// BatchInstanceRequest registers all of the caller's instances of a service.
type BatchInstanceRequest struct {
	named
	Type      *string     `json:"type"`
	Instances []*instance `json:"instances"`
}

// Bound rejects an oversized batch before it is decoded: an instance of three bytes takes a hundred times that in
// memory.
func (r *BatchInstanceRequest) Bound(body []byte) error {
	const perInstance = 4 // objects: the instance, its metadata, and slack for unknown fields
	if count := objects(body); count > perInstance*maxBatch {
		return invalid(fmt.Sprintf("the request has %d JSON objects, too many for a batch of at most %d instances",
			count, maxBatch))
	}
	return nil
}

// objects counts the objects that a JSON text holds.
func objects(text []byte) (count int) {
	inText := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			inText = !inText
		case inText && c == '\\':
			i++
		case !inText && c == '{':
			count++
		}
	}
	return count
}

// BatchInstanceResponse answers BatchInstanceRequest.
type BatchInstanceResponse struct {
	rpc.Result
	Type string `json:"type,omitempty"`
}

// ServiceQueryRequest asks for the instances of a service.
type ServiceQueryRequest struct {
	named
	Cluster     *string `json:"cluster"`
	HealthyOnly bool    `json:"healthyOnly"`
	// UDPPort is range-checked and otherwise ignored.
	UDPPort int `json:"udpPort"`
	// Read is the read mode, an extension. The default is a local read, as in Nacos.
	Read model.ReadMode `json:"read"`
}

// QueryServiceResponse answers ServiceQueryRequest.
type QueryServiceResponse struct {
	rpc.Result
	*push.Shown `json:"-"`
}

// ServiceListRequest asks for the names of the services of a group.
type ServiceListRequest struct {
	named
	Page int `json:"pageNo"`
	Size int `json:"pageSize"`
	// Selector is type-checked and otherwise ignored (Nacos: ServiceListRequestHandler).
	Selector string `json:"selector"`
}

// ServiceListResponse answers ServiceListRequest.
type ServiceListResponse struct {
	rpc.Result
	Count int      `json:"count"`
	Names []string `json:"serviceNames,omitzero"`
}

// SubscribeServiceRequest starts or ends a subscription.
type SubscribeServiceRequest struct {
	named
	Subscribe bool    `json:"subscribe"`
	Clusters  *string `json:"clusters"`
}

// SubscribeServiceResponse answers SubscribeServiceRequest with the current instances.
type SubscribeServiceResponse struct {
	rpc.Result
	*push.Shown `json:"-"`
}

// instance is an instance as SDKs send it (Nacos: pojo/Instance).
type instance struct {
	ID       string            `json:"instanceId"`
	IP       *string           `json:"ip"`
	Port     int               `json:"port"`
	Weight   float64           `json:"weight"`
	Healthy  bool              `json:"healthy"`
	Enabled  bool              `json:"enabled"`
	Cluster  *string           `json:"clusterName"`
	Metadata map[string]string `json:"metadata"`
	// Service is used only for the id. In a batch it must be a bare name.
	Service *string `json:"serviceName"`
	// Ephemeral is type-checked and otherwise ignored: the request's type decides.
	Ephemeral bool `json:"ephemeral"`
}

// newInstance returns an instance with default values.
func newInstance() instance {
	return instance{Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}
}

// UnmarshalJSON gives absent fields their defaults, and null fields their zero values.
func (i *instance) UnmarshalJSON(text []byte) error {
	type plain instance
	*i = newInstance()
	return jackson.Unmarshal(text, (*plain)(i))
}

// published converts the instance for the registry. The id must come from the cluster as sent, without its default.
func (i instance) published(id string) registry.Published {
	p := registry.Published{
		IP: text(i.IP), Port: i.Port, Cluster: text(i.Cluster), Healthy: i.Healthy, Weight: i.Weight,
		Enabled: i.Enabled, InstanceID: id, Metadata: i.Metadata,
	}
	if strings.TrimSpace(p.Cluster) == "" {
		p.Cluster = model.DefaultCluster
	}
	return p
}

var _, _ rpc.Attached = QueryServiceResponse{}, SubscribeServiceResponse{}
