package simtest

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"muster/checker/applications"
	"muster/model"
	"muster/scenarios"
)

// Service describes who provides and who consumes a service, for [Registry.Recovers].
type Service struct {
	// Name is the service's name in the registry.
	Name string
	// Providers register the service. Consumers keep a list of its providers; there may be none.
	Providers, Consumers []*Machine
	// Log or URL says where a consumer shows its list, as IP addresses or host names in any format. Log is a text such
	// as "providers:"; the list is what follows it in the consumer's last line of output that has it. URL is where the
	// consumer serves the list, without the host, as in ":8080/debug/providers".
	Log, URL string
}

// Recovers checks that service discovery works again after faults. Call it once they are undone. It lets the time d
// pass, and ends the test with a failure unless then
//   - every running node of the registry answers, and lists every running provider (listed), and
//   - every running consumer lists these providers, and no dead one that the registry has dropped (pushed).
//
// A mismatch that begins during that time also gets d to end, so Recovers may wait longer. A failure says who is at
// fault, and shows the goroutines that are blocked for good in that program.
//
// A list that no longer changes may happen to be right. So if there are consumers, Recovers then kills the first
// running provider, and later restarts it. Each time, the lists must follow within d.
//
// An empty list of the registry is not compared, because clients such as nacos-sdk-go keep their last one on purpose.
// It therefore takes two providers to detect a list that no longer changes.
//
// A test that passes logs how long a dead provider stayed listed, and how long a live one was missing.
//
// Providers are identified by machine, not by port, and the registry need not remove dead ones. Nodes and URLs are
// polled only during the call, once a second. For earlier times, the logged figures rest on Service.Log alone.
func (r *Registry) Recovers(d time.Duration, s Service) {
	w := r.world
	w.Helper()
	if err := s.validate(d); err != nil {
		w.Fatalf("checking the recovery of %q: %v", s.Name, err)
	}
	w.Sim()
	c := &recovery{registry: r, service: s, limit: d}
	c.reader = newEventReader(w, []watchedService{w.watchService(s)}, c)
	c.await("after the faults", func() bool { return false })
	providers := w.running(s.Providers)
	switch {
	case len(providers) == 0:
		w.Fatalf("checking the recovery of %q: none of its providers is running", s.Name)
	case len(s.Consumers) == 0:
	case len(w.running(s.Consumers)) == 0:
		w.Fatalf("checking the recovery of %q: none of its consumers is running", s.Name)
	default:
		c.change(providers[0])
	}
	c.conclude()
}

func (s Service) validate(d time.Duration) error {
	switch {
	case d <= 0:
		return fmt.Errorf("the duration must be positive, got %v", d)
	case s.Name == "" || len(s.Providers) == 0:
		return errors.New("a Service must have a Name and Providers")
	case len(s.Consumers) > 0 && (s.Log == "") == (s.URL == ""):
		return errors.New("a Service with Consumers must have either Log or URL, to say where they show their lists")
	case s.URL != "" && !strings.HasPrefix(s.URL, ":") && !strings.HasPrefix(s.URL, "/"):
		return fmt.Errorf(`the URL must have no scheme and no host, as in ":8080/providers"; got %q`, s.URL)
	}
	return nil
}

// recovery is one call of Recovers.
type recovery struct {
	registry *Registry
	service  Service
	limit    time.Duration
	// when names the present phase in a failure.
	when string
	// events are those that reader has returned so far, and state is what they amount to.
	reader *eventReader
	events []model.Record
	state  applications.State
	// entries are the service's entries in the last answer of a node.
	entries []string
}

// change kills and restarts a provider, and waits each time until the lists have followed.
func (c *recovery) change(provider *Machine) {
	w, name := c.registry.world, provider.Name()
	w.Helper()
	isDropped := func() bool {
		listing, _ := c.state.Listing(name)
		return len(listing) == 0
	}
	w.must(scenarios.Kill(provider.role()), "kill "+name+", to see whether the lists follow", nil)
	c.await("after "+name+" was killed", isDropped)
	if !isDropped() { // its registration may have no lease
		w.note(c.registry.kind.Name, "still lists", name,
			fmt.Sprintf("%v after %s was killed, so the consumers had no change to follow", c.limit, name))
	}
	provider.Restart()
	c.await("after "+name+" was restarted", func() bool { return true })
}

const (
	// listsEvery is the longest interval between two polls of the lists.
	listsEvery = time.Second
	// lastPoll is how long before a deadline the lists are polled once more. At the deadline it would be too late.
	lastPoll = time.Millisecond
)

// await polls the lists until there is no mismatch, and either the limit has passed or isDone returns true. It ends the
// test if a mismatch lasts for the limit, or if new ones keep appearing.
func (c *recovery) await(when string, isDone func() bool) {
	w := c.registry.world
	w.Helper()
	c.when = when
	end, hopeless := w.Now()+c.limit, w.Now()+3*c.limit
	deadline := func() time.Duration {
		if len(c.state.Open) > 0 {
			return c.state.Open[0].Since + c.limit
		}
		return end
	}
	runUntil := func(at time.Duration) { w.Run(max(at-w.Now(), 0)) }
	for {
		polled := c.poll()
		c.update()
		if polled >= deadline()-lastPoll {
			runUntil(deadline())
			c.update()
		}
		isRight, isOver := len(c.state.Open) == 0, w.Now() >= end
		isFinished := isOver || isDone()
		switch {
		case isOver && len(w.running(c.registry.machines)) == 0:
			w.Fatalf("checking the recovery of %q: no node of %s is running", c.service.Name, c.registry.kind.Name)
		case isRight && isFinished:
			return
		case c.state.Overdue(w.Now(), 0, c.limit) || w.Now() >= hopeless:
			c.conclude()
			return
		}
		runUntil(min(polled+min(listsEvery, c.limit/2), deadline()-lastPoll))
	}
}

// update applies the events since its last call.
func (c *recovery) update() {
	c.registry.world.Sim()
	for _, event := range c.reader.read() {
		c.events = append(c.events, event)
		c.state.Apply(event)
	}
}
