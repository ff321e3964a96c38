package requests

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/api"
)

// Cluster holds the settings that determine the sequences for simulated nodes.
//
// Such a sequence registers a few instances and changes them, and reads after each write. It may then wait until they
// have expired, and begin again.
type Cluster struct {
	Nodes int
	// Settle is the longest time until a write shows at all nodes and subscribers.
	Settle time.Duration
	// Routes are the elements of Routes() to use, and GRPC adds that protocol.
	Routes []string
	GRPC   bool
	// Alone allows requests that depend on all other sequences, or disturb them.
	Alone bool
	// Patient allows waiting for minutes, until empty services and their metadata are gone.
	Patient bool
}

// Routes returns all routes that a Cluster can use, each as a method and a path, such as "GET /nacos/v1/ns/instance".
func Routes() []string {
	var list []string
	for _, route := range api.Weighted(slices.Concat(api.Routes, api.GlobalRoutes)) {
		list = append(list, route.Name())
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// Sequences generates count sequences. It returns none if there is neither a route nor gRPC.
func (c Cluster) Sequences(seed uint64, count int) []Sequence {
	unserved := func(route api.Route) bool { return !slices.Contains(c.Routes, route.Name()) }
	var offered, global repertoire
	for _, route := range slices.DeleteFunc(api.Weighted(api.Routes), unserved) {
		offered.add(action{Route: route})
	}
	if c.GRPC {
		for _, kind := range slices.Repeat(slices.Concat(messages, []string{closing}), 3) {
			offered.add(action{rpc: kind})
		}
	}
	if c.Alone {
		for _, route := range slices.DeleteFunc(api.Weighted(api.GlobalRoutes), unserved) {
			global.add(action{Route: route})
		}
	}
	if len(offered.reads)+len(offered.writes) == 0 {
		return nil
	}
	d := &draw{Rand: rand.New(rand.NewPCG(seed, 0))}
	themes := d.deal(offered.writes, count)
	list := make([]Sequence, count)
	for i, theme := range themes {
		d := &draw{Rand: rand.New(rand.NewPCG(seed, uint64(i)+1)), nodes: c.Nodes}
		list[i] = (&session{draw: d, Cluster: c, offered: offered, global: global}).generate(theme)
	}
	return list
}

// deal draws count writes, each about as often as its weight says, which independent draws would not ensure. Every
// sequence registers instances, so registrations count less. Without writes, it returns zero actions.
func (d *draw) deal(writes []action, count int) []action {
	deck := slices.DeleteFunc(slices.Clone(writes), func(a action) bool {
		return a.overHTTP() && a.registers() && d.chance(60)
	})
	dealt, offset := make([]action, count), d.Float64()
	for i := 0; i < count && len(deck) > 0; i++ {
		dealt[i] = deck[int((float64(i)+offset)*float64(len(deck))/float64(count))%len(deck)]
	}
	d.Shuffle(count, func(i, j int) { dealt[i], dealt[j] = dealt[j], dealt[i] })
	return dealt
}
