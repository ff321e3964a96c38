package requests

import (
	"cmp"
	"slices"
	"time"

	"muster/model/api"
)

// session holds the state of generating one sequence for a Cluster.
type session struct {
	*draw
	Cluster
	offered, global repertoire
	// subjects begin with the main one.
	subjects []subject
	// favourites are the writes that this sequence repeats, beginning with its theme. A few of them interact more often
	// than many would.
	favourites []action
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

// The percentages of optional parameters that a request may have. A rich write sets what a sparse one must keep.
const plain, sparse, mixed, rich = 0, 25, 50, 90

// generate returns a sequence that tests a write, its theme.
func (s *session) generate(theme action) Sequence {
	s.oddPercent = pick(s.draw, []int{0, 0, 0, 0, 0, 2, 5, 10})
	main := s.newSubject()
	if isHealth := theme.setsHealth(); isHealth || theme.beats() {
		main.ephemeral = !isHealth == s.chance(90)
	}
	s.subjects = []subject{main}
	for range pick(s.draw, []int{0, 1, 1, 1, 2}) {
		s.subjects = append(s.subjects, s.neighbour(main))
	}
	s.connected = !theme.overHTTP() || s.chance(10)
	s.favourites = []action{theme}
	for range 1 + s.IntN(2) {
		related := s.chance(70)
		s.favourites = append(s.favourites, s.choose(s.offered.writes, func(a action) bool {
			return !related || a.topic() == theme.topic()
		}))
	}
	for _, usual := range []func(action) bool{action.registers, action.beats} { // they must keep the others' changes
		if s.chance(25) && !s.connected {
			s.favourites = append(s.favourites, s.choose(s.offered.writes, usual))
		}
	}
	if len(s.global.writes) > 0 {
		s.favourites[0] = pick(s.draw, s.global.writes)
	}
	if s.chance(25) {
		s.write(s.choose(s.offered.writes, action.subscribes), main, sparse)
	}
	s.register()
	s.prepare()
	s.write(s.favourites[0], main, rich)
	s.write(s.favourites[0], main, sparse)
	s.vary(1 + s.IntN(3))
	if s.chance(35) || s.Patient {
		s.pass()
		if s.chance(50) || s.Patient {
			s.register()
			s.vary(s.IntN(2))
		}
	}
	return s.steps
}

// choose draws an action that suits, or any if none does. Without actions, it returns the zero action.
func (s *session) choose(actions []action, suits func(action) bool) action {
	if len(actions) == 0 {
		return action{}
	}
	for range 200 {
		if a := pick(s.draw, actions); suits(a) {
			return a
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

// register registers most subjects.
func (s *session) register() {
	for _, each := range s.subjects {
		each.absent = true
		if s.chance(92) {
			s.write(s.choose(s.offered.writes, func(a action) bool {
				return a.registers() && a.overHTTP() != s.connected &&
					(a.overHTTP() || (a.rpc == "PersistentInstanceRequest") != each.ephemeral)
			}), each, pick(s.draw, []int{sparse, mixed, mixed, rich}))
		}
	}
}

// prepare adds some of the preparations that the favourites need.
func (s *session) prepare() {
	for _, p := range preparations {
		if slices.ContainsFunc(s.favourites, p.before) && s.chance(p.percent) {
			s.fixed = p.parameters
			s.write(s.choose(s.offered.writes, p.route), s.subjects[0], rich)
			s.fixed = nil
		}
	}
}

// vary adds some favourite writes, and reads each topic.
func (s *session) vary(writes int) {
	for range writes {
		s.write(pick(s.draw, s.favourites), s.someSubject(), pick(s.draw, []int{sparse, sparse, mixed, rich}))
	}
	s.readAll()
}

// pass lets time pass, with or without heartbeats of the main subject, and reads.
func (s *session) pass() {
	beat := s.choose(s.offered.writes, action.beats)
	switch {
	case s.Patient:
		s.wait(unsettledAges[2].from)
	case beat.beats() && s.subjects[0].ephemeral && !s.connected && s.chance(40):
		for i := range 4 {
			if i > 0 {
				s.pause(8 * time.Second)
			}
			s.act(beat, s.subjects[0], mixed)
		}
		s.wait(0)
	default:
		s.wait(pick(s.draw, []time.Duration{10 * time.Second, 25 * time.Second}))
	}
	s.act(s.choose(s.offered.reads, action.showsInstance), s.subjects[0], plain)
	s.readAll()
}

// wait lets at least d pass, and more until the answers no longer depend on timing.
func (s *session) wait(d time.Duration) {
	d = s.settledFrom(s.now+d) - s.now
	if s.Patient || d < unsettledAges[2].from {
		s.pause(d)
	}
}

// settledFrom returns the first time from at on at which the answers do not depend on timing.
func (s *session) settledFrom(at time.Duration) time.Duration {
	for _, p := range s.unsettled {
		if p.from <= at && at < p.to {
			return s.settledFrom(p.to)
		}
	}
	return at
}

func (s *session) pause(d time.Duration) {
	if d > 0 {
		s.add(api.Step{Wait: int(d.Milliseconds())})
		s.now += d
	}
}

// write adds a write and the reads that are likely to show its effect, unless their answers would depend on timing.
func (s *session) write(a action, about subject, optionalPercent int) {
	if read := s.now + s.Settle; a.isZero() || s.settledFrom(read) != read {
		return
	}
	for i, age := range unsettledAges {
		if i > 0 || about.ephemeral && a.overHTTP() && (a.registers() || a.beats()) {
			s.unsettled = append(s.unsettled, period{s.now + age.from, s.now + age.to})
		}
	}
	s.act(a, about, optionalPercent)
	about.absent = false
	s.act(s.choose(s.offered.reads, a.shownBy), about, plain)
	s.read(about, pick(s.draw, []string{"instance", a.topic()}))
	s.gather()
}

// readAll adds a read of each topic.
func (s *session) readAll() {
	for _, of := range []string{"instance", "service", "service", "connection", ""} {
		s.read(s.someSubject(), of)
	}
	for i := 0; i < 8 && len(s.global.reads) > 0; i++ {
		s.act(pick(s.draw, s.global.reads), s.subjects[0], mixed)
	}
	s.gather()
}

// read adds a read of a topic, or of any if that is empty.
func (s *session) read(about subject, of string) {
	s.act(s.choose(s.offered.reads, func(a action) bool {
		if !a.overHTTP() {
			return (s.connected || len(s.open) > 0) && (of != "service" || a.rpc == "ServiceListRequest")
		}
		return a.topic() == cmp.Or(of, a.topic())
	}), about, pick(s.draw, []int{plain, sparse, mixed, mixed}))
}

// gather adds the steps that collect pushes.
func (s *session) gather() {
	for _, name := range s.pushed {
		s.add(api.Step{Connection: name, Gather: new(0)})
	}
	if s.listens {
		s.add(api.Step{UDP: udpSocket, Gather: new(0)})
	}
}

// act adds the steps of an action, unless it is zero.
func (s *session) act(a action, about subject, optionalPercent int) {
	s.subject, s.optionalPercent = &about, optionalPercent
	s.plain, s.rich = optionalPercent == plain, optionalPercent == rich
	if s.plain {
		usual := s.oddPercent
		s.oddPercent = 0
		defer func() { s.oddPercent = usual }()
	}
	switch {
	case a.isZero(), a.rpc == closing && len(s.open) == 0:
		return
	case a.rpc == closing:
		name := pick(s.draw, s.open)
		is := func(other string) bool { return other == name }
		s.open, s.pushed = slices.DeleteFunc(s.open, is), slices.DeleteFunc(s.pushed, is)
		s.add(api.Step{Connection: name, Close: true})
	case a.overHTTP():
		s.listens = s.listens || a.subscribes()
		s.request(a.Route)
	default:
		s.rpc(a.rpc)
	}
	if !a.reads() || s.wrote {
		s.steps[len(s.steps)-1].Settle = int(s.Settle.Milliseconds())
		s.now, s.wrote = s.now+s.Settle, false
	}
}
