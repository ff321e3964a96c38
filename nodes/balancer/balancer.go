package balancer

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"time"

	"muster/nodes/rpc"
)

const (
	// askTimeout limits a request to another member.
	askTimeout = time.Second
	// DefaultFactor is the tolerated deviation from the average connection count, as a fraction (Nacos:
	// RemoteUtils.LOADER_FACTOR).
	DefaultFactor = 0.1
)

// Options configures a Balancer.
type Options struct {
	// Self is this node's address, "ip:port".
	Self string
	// SDK has the connections.
	SDK *rpc.SDK
	// Peers calls other members. Members lists all addresses, including this node's.
	Peers   *rpc.Pool
	Members func() []string
	Log     *slog.Logger
}

// Balancer moves connections. Create it with New.
type Balancer struct{ options Options }

// New returns a Balancer.
func New(options Options) *Balancer { return &Balancer{options} }

// Load counts a member's connections, and the SDK connections among them.
type Load struct {
	Address          string
	Connections, SDK int
}

// Handle registers the handlers for other members' requests.
func (l *Balancer) Handle(server *rpc.Server) {
	rpc.Handle(server, func(context.Context, *ServerLoaderInfoRequest) (ServerLoaderInfoResponse, error) {
		return ServerLoaderInfoResponse{rpc.OK(), l.load().Metrics()}, nil
	})
	rpc.Handle(server, func(_ context.Context, r *ServerReloadRequest) (ServerReloadResponse, error) {
		response := ServerReloadResponse{rpc.OK()}
		if response.Message = "ignore"; l.shed(int(r.Count), r.Server) {
			response.Message = "ok"
		}
		return response, nil
	})
}

// Connections returns this node's connections, sorted by id.
func (l *Balancer) Connections() []*rpc.Connection { return l.options.SDK.Connections() }

// Reset asks one client to reconnect to redirect ("ip:port"), or to any node if redirect is empty. It waits for the
// response or a timeout.
func (l *Balancer) Reset(ctx context.Context, connectionID, redirect string) {
	l.options.SDK.Reset(ctx, connectionID, redirect)
}

// Remain asks all but count SDKs to reconnect elsewhere. It does not wait for them.
func (l *Balancer) Remain(count int, redirect string) {
	var clients []*rpc.Connection
	for _, c := range l.Connections() {
		if c.IsSDK() {
			clients = append(clients, c)
		}
	}
	for _, c := range clients[min(max(count, 0), len(clients)):] {
		go l.Reset(context.Background(), c.ID, redirect)
	}
}

// shed is like Remain, but moves at most a tenth of the clients. It reports whether there were too many.
func (l *Balancer) shed(remain int, redirect string) bool {
	count := l.load().SDK
	if count <= remain {
		return false
	}
	l.Remain(max(remain, int(float64(count)*(1-DefaultFactor))), redirect)
	return true
}

// load returns this node's load.
func (l *Balancer) load() Load {
	load := Load{Address: l.options.Self}
	for _, c := range l.Connections() {
		load.Connections++
		if c.IsSDK() {
			load.SDK++
		}
	}
	return load
}

// Loads returns the loads of the members that respond in time, sorted by address, and whether all did.
func (l *Balancer) Loads(ctx context.Context) (loads []Load, all bool) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	members := l.options.Members()
	answers := make(chan Load, len(members))
	var asking sync.WaitGroup
	for _, member := range members {
		if member == l.options.Self {
			answers <- l.load()
			continue
		}
		asking.Go(func() {
			var response ServerLoaderInfoResponse
			if err := l.options.Peers.Call(ctx, member, ServerLoaderInfoRequest{}, &response); err != nil {
				l.options.Log.Warn("failed to get a member's connection count", "member", member, "error", err.Error())
				return
			}
			answers <- response.load(member)
		})
	}
	asking.Wait()
	close(answers)
	for load := range answers {
		loads = append(loads, load)
	}
	slices.SortFunc(loads, func(a, b Load) int { return cmp.Compare(a.Address, b.Address) })
	return loads, len(loads) == len(members)
}

// Balance moves SDKs from the fullest members to the emptiest. factor is the tolerated deviation from the average. It
// reports whether every request succeeded.
func (l *Balancer) Balance(ctx context.Context, factor float64) bool {
	loads, _ := l.Loads(ctx)
	above, below := Unequal(loads, factor)
	limit := int(float64(Average(loads)) * (1 + factor))
	taken := true
	for i := 0; i < len(above) && i < len(below); i++ {
		to := below[i].Address
		if above[i].Address == l.options.Self {
			l.shed(limit, to)
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, askTimeout)
		request := ServerReloadRequest{Count: limit, Server: to}
		err := l.options.Peers.Call(ctx, above[i].Address, request, &ServerReloadResponse{})
		cancel()
		if err != nil {
			l.options.Log.Warn("failed to ask a member to redirect connections",
				"member", above[i].Address, "error", err.Error())
			taken = false
		}
	}
	return taken
}

// Average returns the mean number of SDKs per member, rounded down.
func Average(loads []Load) int {
	total := 0
	for _, load := range loads {
		total += load.SDK
	}
	return total / max(len(loads), 1)
}

// Unequal returns the members that deviate from the average by more than factor, the most extreme first.
func Unequal(loads []Load, factor float64) (above, below []Load) {
	average := float64(Average(loads))
	high, low := int(average*(1+factor)), int(average*(1-factor))
	for _, load := range loads {
		switch {
		case load.SDK > high:
			above = append(above, load)
		case load.SDK < low:
			below = append(below, load)
		}
	}
	slices.SortStableFunc(above, func(a, b Load) int { return cmp.Compare(b.SDK, a.SDK) })
	slices.SortStableFunc(below, func(a, b Load) int { return cmp.Compare(a.SDK, b.SDK) })
	return above, below
}

// unmeasured is Java's value for an unavailable system load or CPU usage.
const unmeasured = "-1.0"

// Metrics returns the load under Nacos's keys.
func (l Load) Metrics() map[string]string {
	return map[string]string{
		"conCount": strconv.Itoa(l.Connections), "sdkConCount": strconv.Itoa(l.SDK),
		"load": unmeasured, "cpu": unmeasured,
	}
}

// ServerLoaderInfoRequest asks a member how many connections it has.
type ServerLoaderInfoRequest struct{}

// ServerLoaderInfoResponse is the response to a ServerLoaderInfoRequest.
type ServerLoaderInfoResponse struct {
	rpc.Result
	Metrics map[string]string `json:"loaderMetrics"`
}

// load parses the metrics. A malformed number counts as 0.
func (r ServerLoaderInfoResponse) load(member string) Load {
	load := Load{Address: member}
	load.Connections, _ = strconv.Atoi(r.Metrics["conCount"])
	load.SDK, _ = strconv.Atoi(r.Metrics["sdkConCount"])
	return load
}

// ServerReloadRequest asks a member to keep Count SDKs and redirect the others to Server ("ip:port").
type ServerReloadRequest struct {
	Count  int    `json:"reloadCount"`
	Server string `json:"reloadServer"`
}

// ServerReloadResponse is the response to a ServerReloadRequest.
type ServerReloadResponse struct{ rpc.Result }
