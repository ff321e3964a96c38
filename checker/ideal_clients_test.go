package checker_test

import (
	"fmt"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

const (
	// pace is the mean time between the operations of an owner, and retryDelay its pause after a failure.
	pace       = 4 * time.Second
	retryDelay = 200 * time.Millisecond
	// pollInterval is how often a subscriber asks its node, as model.Load.Subscribers says.
	pollInterval = 10 * time.Second
)

// habit is what the owner of an instance does besides heartbeats and queries.
type habit int

const (
	stays        habit = iota
	comesLate          // registers once faults may have begun, and stays
	changes            // registers new values, some of them disabled
	comesAndGoes       // also deregisters
	dies               // falls silent for good
	dozes              // falls silent for a while
)

// habits has the habit of each owner.
var habits = [...]habit{stays, comesLate, changes, comesAndGoes, dies, dozes}

// client makes one request at a time.
type client struct {
	*world
	name string
	// at is the index of the node that it asks.
	at   int
	op   int64
	seen session
}

// answer is a node's response. listed is nil unless a list was asked for.
type answer struct {
	phase   model.Phase
	listed  []model.Instance
	missing bool
}

func (w *world) startClients() {
	for i, name := range w.names {
		observer := &client{world: w, name: "observer-" + name, at: i}
		w.after(w.load.WarmUp+w.between(0, time.Second), observer.observe)
	}
	for i, habit := range habits {
		newOwner(&client{world: w, name: fmt.Sprint("e", i+1), at: w.IntN(len(w.nodes))}, i, habit)
	}
	for i := range w.load.Subscribers {
		s := &subscriber{client: &client{world: w, name: fmt.Sprint("s", i+1), at: w.IntN(len(w.nodes))}}
		w.after(w.load.WarmUp, s.poll)
	}
}

func (c *client) moveOn() { c.at = (c.at + 1) % len(c.nodes) }

// request lets the client's node handle a request after a delay, and passes the answer or a timeout to done. A paused
// node handles it when it resumes.
func (c *client) request(delay time.Duration, handle func(*node) answer, done func(answer)) {
	n, open := c.nodes[c.at], true
	finish := func(a answer) {
		if open {
			open = false
			done(a)
		}
	}
	var arrive func()
	arrive = func() {
		if f := c.faults.on(n.name, c.now); f != nil && f.Kind == run.KindPause {
			if f.Until > 0 {
				c.after(f.Until-c.now, arrive)
			}
			return
		}
		a := answer{phase: model.Fail}
		if n.serves() {
			n.expire()
			a = handle(n)
		}
		if transit, arrives := c.transit(n.name, clientsMachine); arrives {
			c.after(transit, func() { finish(a) })
		}
	}
	if transit, arrives := c.transit(clientsMachine, n.name); arrives {
		c.after(delay+transit, arrive)
	}
	c.after(c.load.Timeout, func() { finish(answer{phase: model.Unknown}) })
}

// call is request for an operation that the history records.
func (c *client) call(call model.Call, argument *model.Instance, handle func(*node) answer, done func(answer)) {
	c.op++
	r := model.Record{
		Client: c.name, Op: c.op, Phase: model.Invoke, Call: call, Node: c.names[c.at], Service: idealService,
		Ephemeral: true, Instance: argument,
	}
	if call == model.Query {
		r.Read = model.ReadLocal
	}
	c.record(r)
	var delay time.Duration
	if argument != nil && c.chance(c.unanswered) { // it takes effect late, or never
		delay = []time.Duration{c.load.Timeout + c.upTo(3*time.Second), lasts}[c.IntN(2)]
	}
	c.request(delay, handle, func(a answer) {
		r.Phase, r.Instances, r.Instance, r.Read = a.phase, a.listed, nil, ""
		switch {
		case a.phase == model.OK:
			r.Status = 200
		case a.missing:
			r.Status, r.Error = 200, "the instance is not registered"
		default:
			r.Error = "no answer"
		}
		c.record(r)
		done(a)
	})
}

func (c *client) read(n *node) answer {
	if listed := n.list(&c.seen); listed != nil {
		return answer{phase: model.OK, listed: listed}
	}
	return answer{phase: model.Fail}
}

func (c *client) observe() {
	next := c.now + c.load.ObserveInterval
	c.call(model.Observe, nil, c.read, func(answer) { c.after(next-c.now, c.observe) })
}

// owner is the client that writes one instance.
type owner struct {
	*client
	index int
	habit habit
	value *model.Instance
	// wanted says whether the instance should be registered, and settled whether a node has acknowledged that.
	wanted, settled, stopped bool
	heartbeatAt, operateAt   time.Duration
	// silence is its next silence, if Client is not 0.
	silence model.Silence
}

func newOwner(c *client, index int, habit habit) {
	o := &owner{client: c, index: index, habit: habit, wanted: true}
	o.drawValue()
	start := c.load.WarmUp + c.between(0, time.Second)
	switch habit {
	case comesLate:
		start = c.between(25*time.Second, 55*time.Second)
	case dies, dozes:
		o.silence = model.Silence{Client: index + 1, From: c.between(5*time.Second, 80*time.Second)}
		if habit == dozes {
			o.silence.For = c.between(3*time.Second, 50*time.Second)
		}
		c.load.Silences = append(c.load.Silences, o.silence)
	}
	o.operateAt = start + pace
	c.after(start, o.act)
}

func (o *owner) drawValue() {
	o.value = &model.Instance{
		IP: fmt.Sprint("10.1.0.", o.index+1), Port: 8080, Cluster: model.DefaultCluster, Weight: float64(1 + o.IntN(9)),
		Healthy: true, Enabled: o.habit != changes || o.chance(0.8), Ephemeral: true,
		Metadata: map[string]string{"v": fmt.Sprint(o.name, "-", o.op+1)},
	}
}

func (o *owner) happened(call model.Call) {
	o.record(model.Record{Client: o.name, Phase: model.Event, Call: call})
}

// act does the next thing that is due, and calls itself when that is done.
func (o *owner) act() {
	if !o.stopped && o.now >= o.load.Stop {
		o.stopped, o.operateAt = true, lasts
		o.happened(model.ClientStopped)
	}
	switch {
	case o.silence.Client != 0 && o.now >= o.silence.From:
		o.fallSilent()
	case !o.settled:
		o.write()
	case o.wanted && o.now >= o.heartbeatAt:
		o.heartbeat()
	case o.now >= o.operateAt:
		o.operate()
	default:
		next := o.operateAt
		if o.wanted {
			next = min(next, o.heartbeatAt)
		}
		if o.silence.Client != 0 {
			next = min(next, o.silence.From)
		}
		o.after(next-o.now, o.act)
	}
}

func (o *owner) fallSilent() {
	o.happened(model.ClientSilent)
	o.silence.Client = 0
	if o.silence.For > 0 {
		o.after(o.silence.From+o.silence.For-o.now, func() {
			o.happened(model.ClientResumed)
			o.act()
		})
	}
}

func (o *owner) operate() {
	o.operateAt = o.now + o.between(pace/2, pace*3/2)
	if (o.habit == changes || o.habit == comesAndGoes) && o.chance(0.3) {
		o.wanted, o.settled = o.habit == changes || !o.wanted || o.chance(0.3), false
		o.drawValue()
		o.write()
		return
	}
	o.call(model.Query, nil, func(n *node) answer {
		if o.overGRPC() { // any request shows that the connection is alive
			n.renew(o.index)
		}
		return o.read(n)
	}, o.proceed)
}

func (o *owner) write() {
	call, op, value := model.Register, o.op+1, o.value
	if !o.wanted {
		call, value = model.Deregister, nil
	}
	o.call(call, o.value, func(n *node) answer {
		n.write(o.index, op, value)
		return answer{phase: model.OK}
	}, func(a answer) {
		o.settled, o.heartbeatAt = a.phase == model.OK, o.now+o.load.BeatInterval
		o.proceed(a)
	})
}

func (o *owner) heartbeat() {
	o.call(model.Heartbeat, o.value, func(n *node) answer {
		if n.renew(o.index) {
			return answer{phase: model.OK}
		}
		return answer{phase: model.Fail, missing: true}
	}, func(a answer) {
		o.settled = !a.missing
		if a.phase == model.OK {
			o.heartbeatAt = o.now + o.load.BeatInterval
		}
		o.proceed(a)
	})
}

// proceed goes to the next node if a request failed. A new connection has to register again.
func (o *owner) proceed(a answer) {
	if a.phase == model.OK || a.missing {
		o.after(time.Millisecond, o.act)
		return
	}
	o.moveOn()
	if o.overGRPC() && o.wanted {
		o.settled = false
	}
	o.after(retryDelay, o.act)
}

// subscriber polls one node until that fails, and is pushed its changes in between.
type subscriber struct {
	*client
	// source is the node that pushes to it, or nil. sent is the last list that it was sent, which arrives at arrival.
	source  *node
	sent    []model.Instance
	arrival time.Duration
	// due is when the next push is sent, or 0 if there is no change to push.
	due time.Duration
	// polls counts its polls, so that a new one cancels the timer of the last.
	polls int
}

func (s *subscriber) poll() {
	s.polls++
	number := s.polls
	s.request(0, func(n *node) answer {
		a := s.read(n)
		if a.phase == model.OK && number == s.polls && n == s.nodes[s.at] {
			if s.source != n {
				s.unsubscribe()
				s.source, n.subscribers = n, append(n.subscribers, s)
			}
			s.send(a.listed)
		}
		return a
	}, func(a answer) {
		if number != s.polls {
			return
		}
		wait := pollInterval
		if a.phase != model.OK {
			s.record(model.Record{
				Client: s.name, Phase: model.Event, Call: model.ClientUnserved, Node: s.names[s.at],
				Service: idealService, Error: "no answer",
			})
			s.unsubscribe()
			s.moveOn()
			wait = retryDelay
		}
		s.after(wait, func() {
			if number == s.polls {
				s.poll()
			}
		})
	})
}

func (s *subscriber) unsubscribe() {
	if n := s.source; n != nil {
		n.subscribers = slices.DeleteFunc(n.subscribers, func(other *subscriber) bool { return other == s })
	}
	s.source, s.sent = nil, nil
}

// disconnect is called when its node dies. Over HTTP it notices that only at its next poll.
func (s *subscriber) disconnect() {
	s.unsubscribe()
	if s.overGRPC() {
		s.poll()
	}
}

func (s *subscriber) pushIfDue() {
	listed := s.source.list(&s.seen)
	if s.due == 0 && !sameList(listed, s.sent) {
		s.due = s.now + s.upTo(s.pushTime()-2*tick)
	}
	if s.due != 0 && s.now >= s.due {
		s.send(listed)
	}
}

// send delivers a list that has changed, after those that were sent before.
func (s *subscriber) send(listed []model.Instance) {
	transit, arrives := s.transit(s.source.name, clientsMachine)
	s.due = 0
	if !arrives || s.sent != nil && sameList(listed, s.sent) {
		return
	}
	r := model.Record{
		Client: s.name, Phase: model.Event, Call: model.Pushed, Node: s.source.name, Service: idealService,
		Ephemeral: true, Instances: listed,
	}
	s.sent, s.arrival = listed, max(s.arrival, s.now+transit)
	s.after(s.arrival-s.now, func() { s.record(r) })
}

func sameList(a, b []model.Instance) bool {
	return slices.EqualFunc(a, b, func(a, b model.Instance) bool { return sameValue(a, b) && a.Healthy == b.Healthy })
}

// sameValue reports whether two instances come from one registration or its repetitions.
func sameValue(a, b model.Instance) bool { return a.Metadata["v"] == b.Metadata["v"] }
