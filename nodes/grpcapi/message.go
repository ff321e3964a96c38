package grpcapi

import (
	"fmt"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/push"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// named is what every naming request says: which service it is about (Nacos: AbstractNamingRequest). Fields are nil
// where the client left them out.
type named struct {
	rpc.Request
	Namespace *string `json:"namespace"`
	Service   *string `json:"serviceName"`
	Group     *string `json:"groupName"`
}

// key is the service; what is missing of it is empty.
func (n named) key() model.Service {
	return model.Service{Namespace: text(n.Namespace), Group: text(n.Group), Name: text(n.Service)}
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

// PersistentInstanceRequest does so with a persistent instance, which is nobody's.
type PersistentInstanceRequest InstanceRequest

// InstanceResponse answers both.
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

// Bound refuses far more instances than a batch may hold: three bytes make one, which takes a hundred times as many
// when it is read.
func (r *BatchInstanceRequest) Bound(body []byte) error {
	const perInstance = 4 // the instance, its metadata, and what else somebody may send along
	if count := objects(body); count > perInstance*maxBatch {
		return invalid(fmt.Sprintf("%d objects: want at most %d instances in a batch", count, maxBatch))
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

// BatchInstanceResponse answers it.
type BatchInstanceResponse struct {
	rpc.Result
	Type string `json:"type,omitempty"`
}

// ServiceQueryRequest asks for the instances of a service.
type ServiceQueryRequest struct {
	named
	Cluster     *string `json:"cluster"`
	HealthyOnly bool    `json:"healthyOnly"`
	// UDPPort must be that of a port, and has no meaning over a connection.
	UDPPort int `json:"udpPort"`
	// Read is the mode that the query is to be answered in. Nacos does not know it and answers from the node's memory,
	// which is also what happens here without it.
	Read model.ReadMode `json:"read"`
}

// QueryServiceResponse answers it.
type QueryServiceResponse struct {
	rpc.Result
	*push.Shown `json:"-"`
}

// ServiceListRequest asks for the names of the services of a group.
type ServiceListRequest struct {
	named
	Page int `json:"pageNo"`
	Size int `json:"pageSize"`
	// Selector must be a text, and has no meaning (Nacos: ServiceListRequestHandler).
	Selector string `json:"selector"`
}

// ServiceListResponse answers it.
type ServiceListResponse struct {
	rpc.Result
	Count int      `json:"count"`
	Names []string `json:"serviceNames,omitzero"`
}

// SubscribeServiceRequest subscribes a service, or ends the subscription.
type SubscribeServiceRequest struct {
	named
	Subscribe bool    `json:"subscribe"`
	Clusters  *string `json:"clusters"`
}

// SubscribeServiceResponse answers it with the service as it is.
type SubscribeServiceResponse struct {
	rpc.Result
	*push.Shown `json:"-"`
}

// instance is one as SDKs send it (Nacos: pojo/Instance). Whether it says to be ephemeral is not looked at: the kind of
// request decides.
type instance struct {
	ID       string            `json:"instanceId"`
	IP       *string           `json:"ip"`
	Port     int               `json:"port"`
	Weight   float64           `json:"weight"`
	Healthy  bool              `json:"healthy"`
	Enabled  bool              `json:"enabled"`
	Cluster  *string           `json:"clusterName"`
	Metadata map[string]string `json:"metadata"`
	// Service is looked at in the instance's id alone. In a batch it must be a bare name.
	Service *string `json:"serviceName"`
	// Ephemeral must be a boolean.
	Ephemeral bool `json:"ephemeral"`
}

// newInstance is what an instance is that says nothing of itself.
func newInstance() instance {
	return instance{Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}
}

// UnmarshalJSON reads it. What is left out is as in newInstance; null is nothing at all: 0, false.
func (i *instance) UnmarshalJSON(text []byte) error {
	type plain instance
	*i = newInstance()
	return jackson.Unmarshal(text, (*plain)(i))
}

// published is the instance as the registry has it. An id is made from the cluster as it was sent, before it gets its
// default.
func (i instance) published(id string) registry.Published {
	p := registry.Published{
		IP: text(i.IP), Port: i.Port, Cluster: text(i.Cluster), Healthy: i.Healthy, Weight: i.Weight, Enabled: i.Enabled, InstanceID: id, Metadata: i.Metadata,
	}
	if strings.TrimSpace(p.Cluster) == "" {
		p.Cluster = model.DefaultCluster
	}
	return p
}

var _, _ rpc.Attached = QueryServiceResponse{}, SubscribeServiceResponse{}
