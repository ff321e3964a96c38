package connected

import (
	"cmp"
	"encoding/json"

	"muster/model"
	"muster/nodes/jsonscan"
	"muster/nodes/rpc"
)

// The module and the request types of naming (Nacos: NamingRemoteConstants).
const (
	module             = "naming"
	registerInstance   = "registerInstance"
	deregisterInstance = "deregisterInstance"
	batchRegister      = "batchRegisterInstance"
)

// named holds the fields of every naming request (Nacos: AbstractNamingRequest).
type named struct {
	Module    string `json:"module"`
	Namespace string `json:"namespace"`
	Service   string `json:"serviceName"`
	Group     string `json:"groupName"`
}

func name(service model.Service) named {
	return named{module, service.Namespace, service.Name, service.Group}
}

// instance is the wire form of an instance (Nacos: pojo/Instance).
type instance struct {
	IP        string            `json:"ip"`
	Port      int               `json:"port"`
	Weight    float64           `json:"weight"`
	Healthy   bool              `json:"healthy"`
	Enabled   bool              `json:"enabled"`
	Ephemeral bool              `json:"ephemeral"`
	Cluster   string            `json:"clusterName"`
	Service   string            `json:"serviceName"`
	Metadata  map[string]string `json:"metadata"`
}

func describe(service model.Service, i model.Instance) instance {
	described := instance{
		IP: i.IP, Port: i.Port, Weight: i.Weight, Healthy: i.Healthy, Enabled: i.Enabled, Ephemeral: i.Ephemeral,
		Cluster: cmp.Or(i.Cluster, model.DefaultCluster), Service: service.GroupedName(), Metadata: i.Metadata,
	}
	if described.Metadata == nil {
		described.Metadata = map[string]string{}
	}
	return described
}

// InstanceRequest registers or deregisters an ephemeral instance. These types have their names on the wire.
type InstanceRequest struct {
	named
	Type     string   `json:"type"`
	Instance instance `json:"instance"`
}

// PersistentInstanceRequest registers or deregisters a persistent instance.
type PersistentInstanceRequest InstanceRequest

// InstanceResponse is the response to an InstanceRequest or PersistentInstanceRequest.
type InstanceResponse struct{ rpc.Result }

// BatchInstanceRequest replaces the client's instances of a service.
type BatchInstanceRequest struct {
	named
	Type      string     `json:"type"`
	Instances []instance `json:"instances"`
}

// BatchInstanceResponse is the response to a BatchInstanceRequest.
type BatchInstanceResponse struct{ rpc.Result }

// ServiceQueryRequest asks for the instances of a service.
type ServiceQueryRequest struct {
	named
	Cluster     string `json:"cluster"`
	HealthyOnly bool   `json:"healthyOnly"`
	UDPPort     int    `json:"udpPort"`
	// Read is the read mode. Nacos ignores it and reads locally.
	Read model.ReadMode `json:"read,omitempty"`
}

// QueryServiceResponse is the response to a ServiceQueryRequest.
type QueryServiceResponse struct {
	rpc.Result
	ServiceInfo json.RawMessage `json:"serviceInfo"`
}

// ReadPlain implements rpc.Plain.
func (r *QueryServiceResponse) ReadPlain(body []byte) bool {
	read := *r
	if jsonscan.UnmarshalLarge(body, &read, "serviceInfo", &read.ServiceInfo) != nil {
		return false
	}
	*r = read
	return true
}

// ServiceListRequest asks for the names of the services of a group.
type ServiceListRequest struct {
	named
	Page int `json:"pageNo"`
	Size int `json:"pageSize"`
}

// ServiceListResponse is the response to a ServiceListRequest.
type ServiceListResponse struct {
	rpc.Result
	Count int      `json:"count"`
	Names []string `json:"serviceNames"`
}

// SubscribeServiceRequest subscribes to a service, or ends the subscription.
type SubscribeServiceRequest struct {
	named
	Subscribe bool   `json:"subscribe"`
	Clusters  string `json:"clusters"`
}

// SubscribeServiceResponse is the response to a SubscribeServiceRequest.
type SubscribeServiceResponse struct {
	rpc.Result
	ServiceInfo json.RawMessage `json:"serviceInfo"`
}

// ClientDetectionResponse answers a node's liveness probe.
type ClientDetectionResponse struct{ rpc.Result }

// ConnectResetResponse acknowledges a redirect.
type ConnectResetResponse struct{ rpc.Result }

// NotifySubscriberResponse acknowledges a push.
type NotifySubscriberResponse struct{ rpc.Result }
