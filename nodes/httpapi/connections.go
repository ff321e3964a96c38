package httpapi

import (
	"net"
	"strconv"
	"strings"
	"time"

	"muster/nodes/balancer"
	"muster/nodes/jackson"
	"muster/nodes/rpc"
)

// loaderPath is the prefix of version 2's loader routes. Their answers have no envelope.
const loaderPath = "/v2/core/loader/"

// connectionJSON is a connection as operators see it (Nacos: core/remote/Connection).
type connectionJSON struct {
	Traced    bool              `json:"traced"`
	Abilities map[string]bool   `json:"abilityTable"`
	Meta      metaJSON          `json:"metaInfo"`
	Connected bool              `json:"connected"`
	Labels    map[string]string `json:"labels"`
	App       appJSON           `json:"appLabels"`
}

// metaJSON is a connection's metadata (Nacos: core/remote/ConnectionMeta).
type metaJSON struct {
	Type       string            `json:"connectType"`
	IP         string            `json:"clientIp"`
	Remote     string            `json:"remoteIp"`
	RemotePort int               `json:"remotePort"`
	LocalPort  int               `json:"localPort"`
	Version    *string           `json:"version"`
	ID         string            `json:"connectionId"`
	Created    string            `json:"createTime"`
	LastActive int64             `json:"lastActiveTime"`
	AppName    string            `json:"appName"`
	Tenant     *string           `json:"tenant"`
	Labels     map[string]string `json:"labels"`
	TLS        bool              `json:"tlsProtected"`
	Cluster    bool              `json:"clusterSource"`
	Tag        *string           `json:"tag"`
	SDK        bool              `json:"sdkSource"`
	App        appJSON           `json:"appLabels"`
}

type appJSON struct {
	Version *string `json:"ClientVersion"`
	Name    *string `json:"AppName"`
}

// connectionShown formats a connection. Its id holds the creation time and the remote address.
func (s *Server) connectionShown(c *rpc.Connection) connectionJSON {
	since, remote, _ := strings.Cut(c.ID, "_")
	remote, _, _ = strings.Cut(remote, "_")
	created, _ := strconv.ParseInt(since, 10, 64) // the server made the id
	app := appJSON{Version: c.ClientVersion}
	name := "-"
	if given, stated := c.Labels["AppName"]; stated {
		app.Name, name = &given, given
	}
	_, text, _ := net.SplitHostPort(s.options.Self)
	meta := metaJSON{
		Type: "GRPC", ID: c.ID, Version: c.ClientVersion, AppName: name, App: app, Labels: c.Labels,
		IP: c.IP, Remote: remote, RemotePort: c.Port, LocalPort: intOrZero(text) + rpc.SDKOffset,
		Created: time.UnixMilli(created).UTC().Format(javaTime), LastActive: c.Heard().UnixMilli(),
		Cluster: c.Labels["source"] == "cluster", SDK: c.IsSDK(),
	}
	return connectionJSON{Abilities: map[string]bool{}, Connected: true, Labels: c.Labels, App: app, Meta: meta}
}

// connections handles GET /v2/core/loader/current: this node's connections by their ids.
func (s *Server) connections(*request) (answer, *failure) {
	shown := map[string]connectionJSON{}
	for _, c := range s.options.Balancer.Connections() {
		shown[c.ID] = s.connectionShown(c)
	}
	return shown, nil
}

// resetClient handles GET /v2/core/loader/reloadClient, which asks a client to reconnect elsewhere. It reports success
// whatever the outcome.
func (s *Server) resetClient(r *request) (answer, *failure) {
	given, failed := r.texts("connectionId")
	if failed != nil {
		return nil, failed
	}
	s.options.Balancer.Reset(r.Context(), given[0], r.raw("redirectAddress"))
	return "success", nil
}

// keepClients handles GET /v2/core/loader/reloadCurrent. It keeps count clients and asks the rest to reconnect
// elsewhere.
func (s *Server) keepClients(r *request) (answer, *failure) {
	p := r.bound()
	count := p.integer("count")
	if p.failed != nil {
		return nil, p.failed
	}
	s.options.Balancer.Remain(count, r.raw("redirectAddress"))
	return "success", nil
}

// balance handles GET /v2/core/loader/smartReloadCluster: members with many clients send some to members with few.
func (s *Server) balance(r *request) (answer, *failure) {
	factor, failed := r.loaderFactor()
	if failed != nil {
		return nil, failed
	}
	if !s.options.Balancer.Balance(r.Context(), factor) {
		return "fail", nil
	}
	return "Ok", nil
}

// loaderFactor returns the fraction by which a member's load may differ from the average.
func (r *request) loaderFactor() (float64, *failure) {
	text := r.optional("loaderFactor", "")
	if text == "" {
		return balancer.DefaultFactor, nil
	}
	factor, err := jackson.ParseDouble(text)
	if err != nil || factor-factor != 0 {
		return 0, r.restFailure("Param 'loaderFactor' is illegal, " + strconv.Quote(text) + ": must be a number")
	}
	return factor, nil
}

// loads handles GET /v2/core/loader/cluster: how many connections each member has.
func (s *Server) loads(r *request) (answer, *failure) {
	loads, all := s.options.Balancer.Loads(r.Context())
	type line struct {
		Address string            `json:"address"`
		Metric  map[string]string `json:"metric"`
	}
	lines, total, minimum, maximum := []line{}, 0, 0, 0
	for i, load := range loads {
		lines = append(lines, line{load.Address, load.Metrics()})
		total += load.SDK
		maximum = max(maximum, load.SDK)
		if i == 0 || load.SDK < minimum {
			minimum = load.SDK
		}
	}
	average := balancer.Average(loads)
	return struct {
		Total     int    `json:"total"`
		Min       int    `json:"min"`
		Average   int    `json:"avg"`
		Max       int    `json:"max"`
		Members   int    `json:"memberCount"`
		Metrics   int    `json:"metricsCount"`
		Threshold double `json:"threshold"`
		Detail    []line `json:"detail"`
		Completed bool   `json:"completed"`
	}{
		total, minimum, average, maximum, len(s.options.Members()), len(loads),
		double(float64(average) * 1.1), lines, all,
	}, nil
}

// tableConnections lists the paths of version 2 that move connections.
func (s *Server) tableConnections() routeTable {
	move := func(handle handler) methods { return methods{get: {handle: handle, writes: true}} }
	return routeTable{
		loaderPath + "current":            {get: secured(s.connections)},
		loaderPath + "cluster":            {get: secured(s.loads)},
		loaderPath + "reloadClient":       move(s.resetClient),
		loaderPath + "reloadCurrent":      move(s.keepClients),
		loaderPath + "smartReloadCluster": move(s.balance),
	}
}
