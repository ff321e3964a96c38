package requests

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Cluster holds the settings that determine the sequences for simulated nodes.
//
// Such a sequence registers a few instances and changes them, and reads after each write. It may then wait until they
// have expired, and begin again. Besides the steps of recordings, it has these:
//
//	{…, "settle_ms": 2000}              a write, and the pause in which all nodes learn of it
//	{"conn": "a", "gather_ms": 0}       the pushes that have arrived on a connection
//	{"udp": "u", "gather_ms": 0}        the same for the UDP socket whose port is ${port:u}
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
	for _, route := range weigh(slices.Concat(clusterRoutes, globalRoutes)) {
		list = append(list, nameOf(route))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// nameOf returns a route's element of Routes.
func nameOf(route string) string {
	method, rest, _ := strings.Cut(route, " ")
	path, _, _ := strings.Cut(rest, " ")
	return method + " /nacos" + path
}

// Sequences generates count sequences. It returns none if there is neither a route nor gRPC.
func (c Cluster) Sequences(seed uint64, count int) []Sequence {
	unserved := func(route string) bool { return !slices.Contains(c.Routes, nameOf(route)) }
	var offered, global repertoire
	for _, route := range slices.DeleteFunc(weigh(clusterRoutes), unserved) {
		offered.add(route)
	}
	if c.GRPC {
		for _, kind := range slices.Repeat(append(messages[:len(messages):len(messages)], closing), 4) {
			offered.add(kind)
		}
	}
	if c.Alone {
		for _, route := range slices.DeleteFunc(weigh(globalRoutes), unserved) {
			global.add(route)
		}
	}
	if len(offered.reads)+len(offered.writes) == 0 {
		return nil
	}
	list := make([]Sequence, count)
	for i := range list {
		d := &draw{Rand: rand.New(rand.NewPCG(seed, uint64(i))), nodes: c.Nodes}
		list[i] = (&session{draw: d, Cluster: c, offered: offered, global: global}).generate()
	}
	return list
}

// closing is the action that closes a gRPC connection.
const closing = "close"

// repertoire holds actions, weighted by repetition. An action is a route, the type of a gRPC request, or closing.
type repertoire struct{ reads, writes []string }

func (r *repertoire) add(action string) {
	if reads(action) {
		r.reads = append(r.reads, action)
	} else {
		r.writes = append(r.writes, action)
	}
}

// reads reports whether an action has no effect that later requests must wait for.
func reads(action string) bool {
	return strings.HasPrefix(action, "GET ") && !subscribes(action) && !strings.Contains(action, "/reload") ||
		strings.HasPrefix(action, "Service") || action == "HealthCheckRequest"
}

func subscribes(action string) bool {
	return action == "SubscribeServiceRequest" || strings.Contains(action, " udpPort=")
}

func registers(action string) bool {
	return strings.HasSuffix(action, "InstanceRequest") ||
		strings.HasPrefix(action, "POST ") && topic(action) == "instance" && !beats(action)
}

func beats(action string) bool {
	return strings.Contains(action, "/beat ") || strings.Contains(action, " heartBeat=")
}

func overHTTP(action string) bool { return strings.Contains(action, " ") }

// topic returns what an action changes or shows.
func topic(action string) string {
	path := nameOf(action)
	switch {
	case !overHTTP(action):
		return "connection"
	case strings.Contains(path, "/ns/instance"), strings.Contains(path, "/catalog/instances"),
		strings.Contains(path, "/prometheus"), strings.Contains(path, "/srvIPXT"):
		return "instance"
	case strings.Contains(path, "/ns/client"), strings.Contains(path, "/subscribers"):
		return "connection"
	case strings.Contains(path, "/ns/service"), strings.Contains(path, "/catalog/"),
		strings.Contains(path, "/ns/cluster"), strings.HasPrefix(path, "PUT") && strings.Contains(path, "/ns/health"):
		return "service"
	case strings.Contains(path, "/namespace"):
		return "namespace"
	}
	return "node"
}

// session holds the state of generating one sequence for a Cluster.
type session struct {
	*draw
	Cluster
	offered, global repertoire
	// subjects begin with the main one.
	subjects []subject
	// favourites are the writes that this sequence repeats. A few of them interact more often than many would.
	favourites []string
	// connected is set if the sequence prefers gRPC, and listens once it has subscribed over UDP.
	connected, listens bool
	// now is the time that the steps take, and unsettled lists the periods in which answers depend on timing.
	now       time.Duration
	unsettled []period
}

type period struct{ from, to time.Duration }

// unsettledAges are the times after a write at which a node's periodic tasks may or may not have acted on it. They mark
// an instance as unhealthy; remove it; and remove its metadata and its empty service.
var unsettledAges = []period{
	{14 * time.Second, 23 * time.Second}, {29 * time.Second, 38 * time.Second}, {58 * time.Second, 190 * time.Second},
}

// maxWrites limits the writes between two waits.
const maxWrites = 6

func (s *session) generate() Sequence {
	s.oddPercent = pick(s.draw, []int{0, 0, 0, 0, 2, 5, 10})
	main := s.newSubject()
	s.subjects = []subject{main}
	for range s.IntN(3) {
		s.subjects = append(s.subjects, s.neighbour(main))
	}
	first := s.choose(s.offered.writes, nil)
	s.connected = !overHTTP(first)
	s.favourites = []string{first, first}
	for range 1 + s.IntN(3) {
		related := s.chance(70)
		s.favourites = append(s.favourites, s.choose(s.offered.writes, func(action string) bool {
			return !related || topic(action) == topic(first)
		}))
	}
	if len(s.global.writes) > 0 && s.chance(70) {
		s.favourites = append(s.favourites, pick(s.draw, s.global.writes), pick(s.draw, s.global.writes))
	}
	if s.chance(25) {
		s.write(s.choose(s.offered.writes, subscribes), main)
	}
	s.episode(2 + s.IntN(maxWrites))
	if s.chance(35) || s.Patient {
		s.pass()
		if s.chance(50) {
			s.episode(1 + s.IntN(3))
		}
	}
	return s.steps
}

// choose draws an action that suits, or any if none does or suits is nil. It returns "" if there are no actions.
func (s *session) choose(actions []string, suits func(string) bool) string {
	if len(actions) == 0 {
		return ""
	}
	for range 200 {
		if action := pick(s.draw, actions); suits == nil || suits(action) {
			return action
		}
	}
	return pick(s.draw, actions)
}

// someSubject draws a subject, most often the main one.
func (s *session) someSubject() subject {
	if s.chance(60) {
		return s.subjects[0]
	}
	return pick(s.draw, s.subjects)
}

// episode adds about count writes, as far as they fit before the first instance may become unhealthy. It registers
// most subjects first.
func (s *session) episode(count int) {
	end := s.now + unsettledAges[0].from - s.Settle
	for _, each := range s.subjects {
		if each.absent = true; s.chance(85) && s.now < end {
			s.write(s.choose(s.offered.writes, func(action string) bool {
				return registers(action) && overHTTP(action) != s.connected &&
					(overHTTP(action) || (action == "PersistentInstanceRequest") != each.ephemeral)
			}), each)
		}
	}
	for ; count > 0 && s.now < end; count-- {
		s.write(pick(s.draw, s.favourites), s.someSubject())
	}
	s.readAll()
}

// pass lets time pass, with or without heartbeats of the main subject, and reads.
func (s *session) pass() {
	beat := s.choose(s.offered.writes, beats)
	switch {
	case s.Patient:
		s.wait(unsettledAges[2].from)
	case beats(beat) && s.subjects[0].ephemeral && !s.connected && s.chance(40):
		for i := range 4 {
			if i > 0 {
				s.pause(8 * time.Second)
			}
			s.act(beat, s.subjects[0])
		}
		s.wait(0)
	default:
		s.wait(pick(s.draw, []time.Duration{10 * time.Second, 25 * time.Second}))
	}
	s.readAll()
}

// wait lets at least d pass, and more until the answers no longer depend on timing.
func (s *session) wait(d time.Duration) {
	until := s.now + d
	for moved := true; moved; {
		moved = false
		for _, p := range s.unsettled {
			if p.from <= until && until < p.to {
				until, moved = p.to, true
			}
		}
	}
	if s.Patient || until-s.now < unsettledAges[2].from {
		s.pause(until - s.now)
	}
}

func (s *session) pause(d time.Duration) {
	if d > 0 {
		s.add(map[string]any{"wait_ms": d.Milliseconds()})
		s.now += d
	}
}

// write adds a write and the reads that are likely to show its effect.
func (s *session) write(action string, about subject) {
	if action == "" {
		return
	}
	for i, age := range unsettledAges {
		if i > 0 || about.ephemeral && overHTTP(action) && (registers(action) || beats(action)) {
			s.unsettled = append(s.unsettled, period{s.now + age.from, s.now + age.to})
		}
	}
	s.act(action, about)
	about.absent = false
	s.gather()
	s.read(about, topic(action), true)
	if !registers(action) || s.chance(50) {
		s.read(about, pick(s.draw, []string{"instance", topic(action)}), s.chance(30))
	}
}

// readAll adds a read of each topic.
func (s *session) readAll() {
	s.gather()
	for _, about := range []string{"instance", "instance", "service", "connection", ""} {
		s.read(s.someSubject(), about, s.chance(40))
	}
	for i := 0; i < 5 && len(s.global.reads) > 0; i++ {
		s.act(pick(s.draw, s.global.reads), s.subjects[0])
	}
}

// read adds a read of a topic, or of any if that is empty. A plain read has no filters and no unusual values.
func (s *session) read(about subject, of string, plain bool) {
	if action := s.choose(s.offered.reads, func(action string) bool {
		return (of == "" || topic(action) == of) && (overHTTP(action) || s.connected || len(s.open) > 0)
	}); action != "" {
		usual := s.oddPercent
		if s.plain = plain; plain {
			s.oddPercent = 0
		}
		s.act(action, about)
		s.plain, s.oddPercent = false, usual
	}
}

// gather adds the steps that collect pushes.
func (s *session) gather() {
	for _, name := range s.pushed {
		s.add(map[string]any{"conn": name, "gather_ms": 0})
	}
	if s.listens {
		s.add(map[string]any{"udp": udpSocket, "gather_ms": 0})
	}
}

// act adds the steps of an action.
func (s *session) act(action string, about subject) {
	s.subject, s.optionalPercent = &about, pick(s.draw, []int{20, 50, 80})
	if s.plain {
		s.optionalPercent = 0
	} else if about.absent {
		s.optionalPercent = 70
	}
	switch {
	case action == closing && len(s.open) == 0:
		return
	case action == closing:
		name := pick(s.draw, s.open)
		is := func(other string) bool { return other == name }
		s.open, s.pushed = slices.DeleteFunc(s.open, is), slices.DeleteFunc(s.pushed, is)
		s.add(map[string]any{"conn": name, "close": true})
	case overHTTP(action):
		s.listens = s.listens || subscribes(action)
		s.request(action)
	default:
		s.rpc(action)
	}
	if last := len(s.steps) - 1; !reads(action) || s.wrote {
		s.steps[last] = edited(s.steps[last], func(step map[string]any) { step["settle_ms"] = s.Settle.Milliseconds() })
		s.now, s.wrote = s.now+s.Settle, false
	}
}
