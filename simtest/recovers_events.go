package simtest

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"muster/checker/applications"
	"muster/model"
	"muster/model/run"
	"muster/sim/trace"
)

// A world learns who provides and who consumes a service only when Recovers is called. So it keeps observations of all
// programs, and turns them into the events of a service afterwards.

// observation is a change of a program's status, or a poll of a list.
type observation struct {
	at      time.Duration
	machine string
	// call is that of its event. Every start is a model.ProviderStarted, and has the machine's address as its text.
	call model.Call
	// lines counts the lines that programs had printed before it.
	lines int
	// by has made the poll, if it is one. text or err is the result, once answered is set.
	by       *recovery
	text     string
	err      error
	answered bool
}

func (w *World) observe(o observation) *observation {
	o.at, o.lines = w.scheduler.sim.Now(), len(w.record.Lines)
	w.observations = append(w.observations, &o)
	return &o
}

// statusChanges maps trace records to events. A program that was asked to end counts as running until it does.
var statusChanges = map[trace.Kind]model.Call{
	trace.Boot: model.ProviderStarted, trace.Pause: model.ProgramPaused, trace.Resume: model.ProgramResumed,
	trace.Exit: model.ProgramStopped, trace.Kill: model.ProgramStopped, trace.Crash: model.ProgramStopped,
}

// observeProgram keeps a trace record if it changes the status of a program.
func (w *World) observeProgram(r trace.Record) {
	call, changes := statusChanges[r.Kind]
	if !changes {
		return
	}
	o := w.observe(observation{call: call, machine: r.Machine})
	if r.Kind == trace.Boot {
		o.text = w.scheduler.sim.Machine(r.Machine).Address().String()
	}
}

// watchedService is a Service with the names of its machines.
type watchedService struct {
	name, log            string
	providers, consumers []string
}

// watchService puts a service's events into the test's history.
func (w *World) watchService(s Service) watchedService {
	watched := watchedService{s.Name, s.Log, namesOf(s.Providers), namesOf(s.Consumers)}
	w.services = append(w.services, watched)
	return watched
}

// applicationEvents returns the events of all services so far. Each appears once, however often Recovers was called.
func (w *World) applicationEvents() (all []model.Record) {
	calls := map[string][]watchedService{}
	for _, s := range w.services {
		calls[s.name] = append(calls[s.name], s)
	}
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		all = append(all, newEventReader(w, calls[name], nil).read()...)
	}
	slices.SortStableFunc(all, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	return all
}

// eventReader turns a world's observations and its programs' output into the events of one service.
type eventReader struct {
	world *World
	name  string
	// only, if not nil, is the call of Recovers whose polls count.
	only *recovery
	// providers have the addresses of their last starts. logs maps each consumer to its Service.Log.
	providers []run.Machine
	logs      map[string]string
	// printed holds the last list that each consumer has printed since its start, and polled the nodes with a list.
	printed map[string]string
	polled  map[string]bool
	// observations and lines count what has been read. events have yet to be returned.
	observations, lines int
	events              []model.Record
}

// newEventReader returns a reader for all machines that some calls of Recovers have named for one service.
func newEventReader(w *World, calls []watchedService, only *recovery) *eventReader {
	r := &eventReader{
		world: w, name: calls[0].name, only: only,
		logs: map[string]string{}, printed: map[string]string{}, polled: map[string]bool{},
	}
	for _, s := range calls {
		for _, name := range s.providers {
			if r.provider(name) == nil {
				r.providers = append(r.providers, run.Machine{Name: name, Role: run.RoleProvider})
			}
		}
		for _, name := range s.consumers {
			r.logs[name] = cmp.Or(s.log, r.logs[name])
		}
	}
	return r
}

// provider returns the provider with a name, or nil.
func (r *eventReader) provider(name string) *run.Machine {
	if at := slices.IndexFunc(r.providers, func(m run.Machine) bool { return m.Name == name }); at >= 0 {
		return &r.providers[at]
	}
	return nil
}

// read returns the events since its last call, in the order of time.
func (r *eventReader) read() (events []model.Record) {
	for _, o := range r.world.observations[r.observations:] {
		r.readLines(o.lines)
		if o.by == nil {
			r.readChange(o)
		} else {
			r.readPoll(o)
		}
	}
	r.readLines(len(r.world.record.Lines))
	events, r.events, r.observations = r.events, nil, len(r.world.observations)
	return events
}

// add adds an event, and returns it. list is a text that mentions providers.
func (r *eventReader) add(at time.Duration, machine string, call model.Call, list string) *model.Record {
	r.events = append(r.events, model.Record{
		T: at, Client: machine, Phase: model.Event, Call: call, Service: model.Applications{Service: r.name}.Scoped(),
		Names: applications.Named(list, r.name, r.providers),
	})
	return &r.events[len(r.events)-1]
}

// readLines reads the programs' output up to an index.
func (r *eventReader) readLines(end int) {
	for _, line := range r.world.record.Lines[r.lines:end] {
		log := r.logs[line.Machine]
		if _, list, found := strings.Cut(line.Text, log); found && log != "" {
			r.printed[line.Machine] = list
			r.add(line.At, line.Machine, model.ConsumerListed, list)
		}
	}
	r.lines = end
}

func (r *eventReader) readChange(o *observation) {
	_, isConsumer := r.logs[o.machine]
	isApplication := isConsumer || r.provider(o.machine) != nil
	switch {
	case o.call == model.ProviderStarted:
		r.readStart(o, isConsumer)
	case isApplication:
		r.add(o.at, o.machine, o.call, "")
		if o.call == model.ProgramStopped {
			delete(r.printed, o.machine)
		}
	case r.polled[o.machine]: // a paused node is not polled either
		r.add(o.at, o.machine, model.ProgramStopped, "")
		delete(r.polled, o.machine)
	}
}

func (r *eventReader) readStart(o *observation, isConsumer bool) {
	if isConsumer {
		r.add(o.at, o.machine, model.ConsumerStarted, "")
	}
	provider := r.provider(o.machine)
	if provider == nil {
		return
	}
	r.add(o.at, o.machine, model.ProviderStarted, "")
	hasMoved := provider.Address != "" && provider.Address != o.text
	provider.Address = o.text
	if hasMoved { // a list with its old address no longer has it
		for _, consumer := range slices.Sorted(maps.Keys(r.printed)) {
			r.add(o.at, consumer, model.ConsumerListed, r.printed[consumer])
		}
	}
}

func (r *eventReader) readPoll(o *observation) {
	counts := r.only == nil || r.only == o.by
	if !counts || !o.answered || o.by.service.Name != r.name {
		return
	}
	event := r.add(o.at, o.machine, o.call, o.text)
	if o.call == model.NodeListed {
		event.Client, event.Node, r.polled[o.machine] = r.world.Client.machine.Name(), o.machine, true
	}
	if o.err != nil {
		event.Names, event.Error = nil, o.err.Error()
	} else if o.call == model.ConsumerListed {
		event.Status = http.StatusOK
	}
}
