package httpapi

import (
	"net/http"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// clientNamed looks up the client in the parameter clientId.
func (s *Server) clientNamed(r *request) (registry.ClientInfo, *failure) {
	given, failed := r.texts("clientId")
	if failed != nil {
		return registry.ClientInfo{}, failed
	}
	info, known := s.options.Registry.Client(given[0])
	if !known {
		return info, plain(http.StatusNotFound, "clientId [ "+given[0]+" ] not exist").as(codeUnknown)
	}
	return info, nil
}

// clientList handles GET /v2/ns/client/list: the ids of all clients that this node knows, its own and its peers'.
func (s *Server) clientList(*request) (answer, *failure) {
	return append([]string{}, s.options.Registry.Clients()...), nil
}

// clientDetail handles GET /v2/ns/client.
func (s *Server) clientDetail(r *request) (answer, *failure) {
	info, failed := s.clientNamed(r)
	if failed != nil {
		return nil, failed
	}
	shown := clientJSON{ID: info.ID, Ephemeral: info.Ephemeral, Updated: info.Updated.UnixMilli(), Type: "ipPort"}
	if !registry.IsConnection(info.ID) {
		address := registry.TagOf(info.ID)
		colon := max(strings.LastIndexByte(address, ':'), 0)
		shown.IP, shown.Port = address[:colon], strings.TrimPrefix(address[colon:], ":")
		return shown, nil
	}
	connection, here := s.options.Registry.ConnectionOf(info.ID)
	if !here { // Nacos fails at all nodes but the connection's own
		return nil, thrown(
			`Cannot invoke "com.alibaba.nacos.core.remote.Connection.getMetaInfo()" because "connection" is null`)
	}
	shown.Type, shown.IP, shown.Port = "connection", connection.IP, strconv.Itoa(connection.Port)
	shown.connectionDetail = &connectionDetail{"GRPC", connection.App, agentOf(connection)}
	return shown, nil
}

type clientJSON struct {
	ID        string `json:"clientId"`
	Ephemeral bool   `json:"ephemeral"`
	Updated   int64  `json:"lastUpdatedTime"`
	Type      string `json:"clientType"`
	*connectionDetail
	IP   string `json:"clientIp"`
	Port string `json:"clientPort"`
}

// connectionDetail holds the additional fields of a gRPC client.
type connectionDetail struct {
	Connect string  `json:"connectType"`
	App     string  `json:"appName"`
	Version *string `json:"version"`
}

// fields is a JSON object whose keys vary, or that is built in one place only.
type fields map[string]any

// publisherShown formats a publisher (Nacos 3: ClientPublisherInfo).
func (r *request) publisherShown(id string, p registry.Published) fields {
	if r.v3() {
		return fields{"clientId": id, "ip": p.IP, "port": p.Port, "clusterName": p.Cluster}
	}
	return fields{"clientId": id, "ip": p.IP, "port": p.Port, "cluster": p.Cluster}
}

// subscriberShown formats a subscriber (Nacos 3: ClientSubscriberInfo).
func (r *request) subscriberShown(id string, who registry.Connection) fields {
	if r.v3() {
		return fields{"clientId": id, "appName": who.App, "agent": agentOf(who), "address": addressOf(who)}
	}
	return fields{"app": who.App, "agent": agentOf(who), "addr": addressOf(who)}
}

// serviceShown formats a service that a client publishes or subscribes to (Nacos 3: ClientServiceInfo).
func (r *request) serviceShown(service model.Service, publisher, subscriber fields) fields {
	if r.v3() {
		return fields{
			"namespaceId": service.Namespace, "groupName": service.Group, "serviceName": service.Name,
			"publisherInfo": publisher, "subscriberInfo": subscriber,
		}
	}
	shown := fields{"namespace": service.Namespace, "group": service.Group, "serviceName": service.Name}
	if subscriber != nil {
		shown["subscriberInfo"] = subscriber
	} else {
		delete(publisher, "clientId")
		shown["registeredInstance"] = publisher
	}
	return shown
}

// published handles GET /v2/ns/client/publish/list: what a client publishes.
func (s *Server) published(r *request) (answer, *failure) {
	info, failed := s.clientNamed(r)
	if failed != nil {
		return nil, failed
	}
	lines := []fields{}
	data, _ := s.options.Registry.Snapshot(info.ID) // a client that has just gone publishes nothing
	for _, p := range data.Published {
		lines = append(lines, r.serviceShown(p.Service, r.publisherShown(info.ID, p.Published), nil))
	}
	return lines, nil
}

// subscribed handles GET /v2/ns/client/subscribe/list. Subscriptions are not replicated, so it lists only this node's.
func (s *Server) subscribed(r *request) (answer, *failure) {
	info, failed := s.clientNamed(r)
	if failed != nil {
		return nil, failed
	}
	lines := []fields{}
	who, _ := s.options.Registry.SubscriberOf(info.ID) // an unknown client has no subscriptions
	for _, wish := range s.options.Registry.Subscriptions(info.ID) {
		lines = append(lines, r.serviceShown(wish.Service, nil, r.subscriberShown(info.ID, who)))
	}
	return lines, nil
}

// addressed reads the service and the address filter of a list of clients. An absent ip or port matches any.
func (r *request) addressed() (service model.Service, at func(ip string, port int) bool, failed *failure) {
	p := r.bound()
	if r.v3() {
		p = r.form("clientServiceForm", map[string]javaType{"port": javaInteger}, serviceNameField)
	}
	p.flagOr("ephemeral", true)
	service = p.unsplitService()
	wantedIP, wantedPort := p.textOr("ip", ""), p.integerOr("port", "")
	anyPort := jackson.Blank(r.raw("port")) || r.v3() && wantedPort == 0
	return service, func(ip string, port int) bool {
		return (wantedIP == "" || wantedIP == ip) && (anyPort || wantedPort == port)
	}, p.failed
}

// publishers handles GET /v2/ns/client/service/publisher/list. Version 2 lists nothing unless both ip and port are
// given.
func (s *Server) publishers(r *request) (answer, *failure) {
	service, at, failed := r.addressed()
	if failed != nil {
		return nil, failed
	}
	lines := []fields{}
	for _, p := range s.options.Registry.Publishers(service) {
		if at(p.IP, p.Port) && (r.v3() || r.raw("ip") != "" && r.raw("port") != "") {
			lines = append(lines, r.publisherShown(p.ClientID, p.Published))
		}
	}
	return lines, nil
}

// subscribers handles GET /v2/ns/client/service/subscriber/list for this node. A gRPC subscriber has port 0.
func (s *Server) subscribers(r *request) (answer, *failure) {
	service, at, failed := r.addressed()
	if failed != nil {
		return nil, failed
	}
	lines := []fields{}
	for _, who := range s.options.Registry.Subscribers(service) {
		port := pushPort(who.Connection)
		switch {
		case !at(who.IP, port):
		case r.v3():
			lines = append(lines, r.subscriberShown(who.ID, who.Connection))
		default:
			lines = append(lines, fields{"clientId": who.ID, "ip": who.IP, "port": port})
		}
	}
	return lines, nil
}
