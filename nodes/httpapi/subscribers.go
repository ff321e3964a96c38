package httpapi

import (
	"cmp"
	"encoding/json"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/jackson"
	"muster/nodes/paramcheck"
	"muster/nodes/push"
	"muster/nodes/registry"
)

// agent returns the client's name and version (Nacos: WebUtils.getUserAgent).
func (r *request) agent() string {
	return cmp.Or(r.Header.Get("User-Agent"), r.Header.Get("Client-Version"))
}

// subscribe registers the sender for UDP pushes at a port, and reports whether it did. Port 0 asks for none.
func (s *Server) subscribe(r *request, service model.Service, ip string, port int, clusters string) bool {
	if port <= 0 || port > paramcheck.MaxPort || !push.Takes(r.agent(), s.options.Registry.Switches()) {
		return false
	}
	if ip == "" {
		ip = r.sender()
	}
	err := s.options.Registry.SubscribeSocket(
		registry.Connection{App: r.optional("app", ""), Agent: r.agent(), IP: ip, Port: port},
		registry.Subscription{Service: service, Clusters: &clusters},
	)
	if err != nil { // the client still polls
		s.options.Log.Debug("a UDP subscriber will not be notified of changes", "to", registry.Tag(ip, port),
			"error", err.Error())
	}
	return err == nil
}

// sender returns the address that the request came from.
func (r *request) sender() string {
	ip, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return r.RemoteAddr
	}
	return ip
}

// pushPort returns a subscriber's UDP port, or 0 for a gRPC subscriber.
func pushPort(who registry.Connection) int {
	if registry.IsConnection(who.ID) {
		return 0
	}
	return who.Port
}

// addressOf returns a subscriber's address as operators see it.
func addressOf(who registry.Connection) string {
	if registry.IsConnection(who.ID) {
		return who.IP
	}
	return registry.Tag(who.IP, who.Port)
}

// agentOf returns a client's SDK, or nil if it stated none.
func agentOf(who registry.Connection) *string {
	if who.NoAgent {
		return nil
	}
	return &who.Agent
}

// subscriberJSON is a subscriber as operators see it (Nacos: pojo/Subscriber).
type subscriberJSON struct {
	Address   string  `json:"addrStr"`
	Agent     *string `json:"agent,omitempty"`
	App       string  `json:"app"`
	IP        string  `json:"ip"`
	Port      int     `json:"port"`
	Namespace string  `json:"namespaceId"`
	Service   string  `json:"serviceName"`
	Cluster   *string `json:"cluster,omitempty"`
}

const (
	subscribersPath = "/v1/ns/service/subscribers"
	// subscribersPage is the default page size.
	subscribersPage = 1000
)

// serviceSubscribers handles GET /service/subscribers. It covers all services whose names contain the given one, and
// all nodes unless aggregation is false.
func (s *Server) serviceSubscribers(r *request) (answer, *failure) {
	p := r.parameters()
	p.text("serviceName")
	if p.failed != nil {
		return nil, p.failed
	}
	service := r.uncheckedService()
	subscribers := s.subscribersHere(service)
	if equalsTrue(r.optional("aggregation", "true")) {
		subscribers = s.subscribersAtPeers(r, subscribers)
	}
	subscribers = r.readable(service, subscribers)
	slices.SortFunc(subscribers, compareSubscribers)
	number := intOrZero(r.optional("pageNo", "1"))
	size := intOrZero(r.optional("pageSize", strconv.Itoa(subscribersPage)))
	var shown any = onPage(subscribers, number, size)
	if s.nacos1() {
		shown = each(onPage(subscribers, number, size), subscriberNacos1)
	}
	return struct {
		Subscribers any `json:"subscribers"`
		Count       int `json:"count"`
	}{shown, len(subscribers)}, nil
}

// readable removes the subscribers of other services that the sender may not read.
func (r *request) readable(asked model.Service, list []subscriberJSON) []subscriberJSON {
	if r.may == nil {
		return list
	}
	return slices.DeleteFunc(list, func(subscriber subscriberJSON) bool {
		group, name, _ := strings.Cut(subscriber.Service, "@@")
		resource := auth.Resource{Namespace: subscriber.Namespace, Group: group, Service: name}
		return subscriber.Service != asked.GroupedName() && !r.may(resource)
	})
}

func compareSubscribers(a, b subscriberJSON) int {
	return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Address, b.Address),
		cmp.Compare(jackson.OrNull(a.Agent), jackson.OrNull(b.Agent)),
		cmp.Compare(jackson.OrNull(a.Cluster), jackson.OrNull(b.Cluster)))
}

func (s *Server) subscribersHere(pattern model.Service) []subscriberJSON {
	list := []subscriberJSON{}
	for _, subscriber := range s.options.Registry.SubscribersLike(pattern) {
		list = append(list, subscriberJSON{
			Address: addressOf(subscriber.Connection), Agent: agentOf(subscriber.Connection), App: subscriber.App,
			IP: subscriber.IP, Port: pushPort(subscriber.Connection), Namespace: subscriber.Service.Namespace,
			Service: subscriber.Service.GroupedName(), Cluster: subscriber.Clusters,
		})
	}
	if s.nacos1() {
		return list
	}
	return distinctSubscribers(list)
}

// subscribersAtPeers appends the other members' subscribers. Like Nacos, it skips a member that does not answer.
func (s *Server) subscribersAtPeers(r *request, list []subscriberJSON) []subscriberJSON {
	query := url.Values{
		"serviceName": {r.raw("serviceName")}, "namespaceId": {r.namespace()}, "aggregation": {"false"},
		"pageNo": {"1"}, "pageSize": {strconv.Itoa(paramcheck.MaxPort)},
	}
	for _, member := range s.options.Members() {
		if member.Address == s.options.Self {
			continue
		}
		target := url.URL{
			Scheme: "http", Host: member.Address, Path: "/nacos" + subscribersPath, RawQuery: query.Encode(),
		}
		request, err := http.NewRequestWithContext(r.Context(), http.MethodGet, target.String(), nil)
		if err != nil {
			continue // a malformed address
		}
		request.Header.Set("User-Agent", peerAgent)
		if key, value := s.options.Auth.Identity(); key != "" {
			request.Header.Set(key, value)
		}
		var theirs struct {
			Subscribers []subscriberJSON `json:"subscribers"`
		}
		answer, err := s.fetch(request)
		if err == nil {
			err = json.Unmarshal(answer.body, &theirs)
		}
		if err != nil {
			s.options.Log.Warn("could not fetch a member's subscribers", "member", member.Address, "error", err.Error())
			continue
		}
		list = append(list, theirs.Subscribers...)
	}
	return distinctSubscribers(list)
}

// distinctSubscribers removes subscribers that differ only in their clusters (Nacos: Subscriber.toString).
func distinctSubscribers(list []subscriberJSON) []subscriberJSON {
	seen := make(map[[6]string]bool, len(list))
	return slices.DeleteFunc(list, func(s subscriberJSON) bool {
		key := [6]string{s.Address, jackson.OrNull(s.Agent), s.App, s.IP, s.Namespace, s.Service}
		double := seen[key]
		seen[key] = true
		return double
	})
}

// pushState handles GET /operator/push/state, the counters of UDP pushes. Pending pushes count as successful.
func (s *Server) pushState(r *request) (answer, *failure) {
	p := r.bound()
	detail, reset := p.primitiveFlag("detail"), p.primitiveFlag("reset")
	if p.failed != nil {
		return nil, p.failed
	}
	state := s.options.Pushes(reset)
	var ratio any = 0 // Nacos writes 0, not 0.0
	if state.Total > 0 {
		ratio = float(float32(state.Total-state.Failed) / float32(state.Total))
	}
	type costs struct {
		Average int `json:"avgPushCost"`
		Max     int `json:"maxPushCost"`
	}
	shown := struct {
		Succeeded int      `json:"succeed"`
		Total     int      `json:"total"`
		Ratio     any      `json:"ratio"`
		Waiting   []string `json:"data,omitzero"`
		Costs     *costs   `json:"detail,omitempty"`
		Reset     bool     `json:"reset"`
	}{Succeeded: state.Total - state.Failed, Total: state.Total, Ratio: ratio, Reset: reset}
	switch {
	case !detail:
	case s.nacos1():
		shown.Waiting = append([]string{}, state.Waiting...)
	default:
		shown.Costs = &costs{-1, -1} // not measured for UDP
	}
	return shown, nil
}
