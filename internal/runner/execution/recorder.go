package execution

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/checker"
	"muster/checker/applications"
	"muster/checker/history"
	"muster/model"
	"muster/model/records"
	"muster/model/run"
	"muster/model/secret"
	"muster/scenarios"
)

// Recorder stores a stage's output and tracks what is needed to resolve roles. It is safe for concurrent use.
type Recorder struct {
	mutex sync.Mutex
	// clients holds the sorted names of the clients seen so far, by workload machine. Forks share its slices.
	clients map[string][]string
	roster  *roster
	watched applicationWatch
	// hidden are the secrets of Hide, and secrets is their set. What occurs in knownTexts is not among them.
	hidden     []secret.Secret
	secrets    *secret.Set
	knownTexts []string
	parser     records.Parser
	output     output
	exits      []exit
	// recorded is how many records the history has.
	recorded int
	// failed is the first write error. The execution collects it, because a stage could not act on it.
	failed error
}

// output is where a recorder stores a run: a fileOutput or a memoryOutput.
type output interface {
	record(model.Record) error
	// log stores a line. event is nil unless the line is one.
	log(machine string, line run.LogLine, event *run.NodeEvent) error
	delay(run.Delay) error
	assertion(run.Assertion) error
	clock(run.ClockSample) error
	// fork returns an output of the same kind, with a new header and a copy of everything so far.
	fork(run.Folder, model.Header) (output, error)
	flush() error
	close() error
}

// exit is a program that ended.
type exit struct {
	t       time.Duration
	machine string
	reason  string
	// orderly is true if the exit status was 0.
	orderly bool
}

// newRecorder returns a recorder that writes to a folder, or to memory if that is NoFolder.
func newRecorder(folder run.Folder, header model.Header) (r *Recorder, err error) {
	r = &Recorder{
		clients: map[string][]string{},
		roster:  newRoster(header.Nodes, seeding{header.Seed, header.Scenario}),
	}
	if folder == NoFolder {
		r.output = newMemoryOutput()
	} else if r.output, err = newFileOutput(folder, header); err != nil {
		return nil, err
	}
	return r, nil
}

// fork returns a recorder in another folder, with a new header and a copy of all records so far.
func (r *Recorder) fork(folder run.Folder, header model.Header) (*Recorder, error) {
	if err := r.flush(); err != nil {
		return nil, err
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	copied, err := r.output.fork(folder, header)
	if err != nil {
		return nil, err
	}
	return &Recorder{
		clients: maps.Clone(r.clients), output: copied, recorded: r.recorded,
		roster: r.roster.clone(seeding{header.Seed, header.Scenario}), exits: slices.Clone(r.exits),
		watched: r.watched.clone(), hidden: r.hidden, secrets: r.secrets, knownTexts: r.knownTexts,
	}, nil
}

// keep stores the roles and line counts in a checkpoint. The recorder must have a folder.
func (r *Recorder) keep(state *checkpoint) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	state.Roster = r.roster.rosterState
	state.Watch = r.watched
	state.Clients = r.clients
	state.Lines = r.output.(*fileOutput).lineCounts()
}

// restore loads a checkpoint into a new recorder that has a folder; see fileOutput.resume.
func (r *Recorder) restore(state checkpoint, past run.Folder) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.roster.machines(state.Machines)
	r.roster.rosterState = state.Roster
	r.watched = state.Watch
	maps.Copy(r.clients, state.Clients)
	r.recorded = state.Lines[run.HistoryFile] - 1 // the header
	return r.output.(*fileOutput).resume(state.Lines, past)
}

// Printed records a line of a program's output. History records on a workload's standard output go into the history,
// with the line's time. Everything else goes into the machine's log. A consumer's list goes into both.
func (r *Recorder) Printed(machine string, line run.LogLine) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if line.Stream == 1 && slices.Contains(r.roster.workloads, machine) {
		if record, ok := r.parseRecord(line.Text); ok {
			record.T = line.T
			if record.Call == model.Requested { // the workload knows only the applications' secrets
				record.Body = r.secrets.Hide(record.Body)
			} else {
				record.Error = r.secrets.Hide(record.Error)
			}
			r.roster.recorded(record)
			if at, known := slices.BinarySearch(r.clients[machine], record.Client); !known {
				r.clients[machine] = slices.Insert(slices.Clip(r.clients[machine]), at, record.Client)
			}
			if record, belongs := r.watched.observed(record, r.roster.serves); belongs {
				r.record(record)
			}
			return
		}
	}
	event, isEvent := run.ParseNodeEvent(machine, line)
	isApplication := r.watched.roleOf(machine) != ""
	shown := line
	if isEvent && !isApplication && checker.ReadEvents.MatchString(event.Name) {
		shown.Text = r.secrets.HideFields(line.Text, checker.ReadAttributes)
	} else {
		shown.Text = r.secrets.Hide(line.Text)
	}
	if shown.Text != line.Text {
		event, isEvent = run.ParseNodeEvent(machine, shown)
	}
	if isApplication {
		if record, found := r.watched.printed(machine, line, shown.Text); found {
			r.record(record)
		}
	}
	var logged *run.NodeEvent
	if isEvent {
		r.roster.logged(event)
		r.watched.logged(event)
		logged = &event
	}
	r.note(r.output.log(machine, shown, logged))
}

// record appends a record to the history. The caller holds the mutex.
func (r *Recorder) record(record model.Record) {
	r.recorded++
	if len(r.watched.Machines) > 0 {
		r.watched.follow(record)
	}
	r.note(r.output.record(record))
}

// watch makes the recorder follow the applications on some machines, if there are any.
func (r *Recorder) watch(a model.Applications, machines []run.Machine) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if len(machines) > 0 {
		r.watched = applicationWatch{
			Applications: a.WithDefaults(), Machines: machines,
			Output: map[string][]string{}, ListErrors: map[string]string{},
			Processes: map[string]process{}, Responses: map[string]responses{},
		}
	}
}

// applications returns a copy of what is known of the applications.
func (r *Recorder) applications() applicationWatch {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	watch := r.watched.clone()
	if !watch.Applications.ShowsList() {
		isAboutList := func(m applications.Mismatch) bool { return m.Kind.OfConsumer() }
		watch.State.Open = slices.DeleteFunc(watch.State.Open, isAboutList)
	}
	return watch
}

// affected records that a step starts, stops, pauses or resumes applications, if it does.
func (r *Recorder) affected(injection Injection, at time.Duration) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, event := range r.watched.eventsOf(injection, at) {
		r.record(event)
	}
}

// recordEvent appends an event of the execution to the history.
func (r *Recorder) recordEvent(event model.Record) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.record(event)
}

// Delayed records that a fault delayed a goroutine.
func (r *Recorder) Delayed(delay run.Delay) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.note(r.output.delay(delay))
}

// Asserted records an assertion of a program.
func (r *Recorder) Asserted(a run.Assertion) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	a.Details = r.secrets.HideFields(a.Details, checker.ReadDetails)
	r.note(r.output.assertion(a))
}

// Exited records that a machine's program ended. Its reason is a text such as "exit status 2"; orderly means status 0.
// A stage calls it for every exit that it did not force. The run continues if the program was terminated or its node
// removed, unless it has crashed. It also does if a disk fault may explain the exit, which the checkers then judge,
// and if an application is to be restarted.
func (r *Recorder) Exited(ended history.Exit, orderly bool) {
	ended.Reason = strings.ToValidUTF8(ended.Reason, "\uFFFD") // as run.json will have it
	r.mutex.Lock()
	defer r.mutex.Unlock()
	ended.Reason = r.secrets.Hide(ended.Reason) // it may quote the last output
	continues := false
	if r.watched.roleOf(ended.Machine) == "" {
		continues = r.roster.outlasts(ended)
	} else {
		var events []model.Record
		events, continues = r.watched.exited(ended)
		for _, event := range events {
			r.record(event)
		}
	}
	if !continues {
		r.exits = append(r.exits, exit{t: ended.At, machine: ended.Machine, reason: ended.Reason, orderly: orderly})
	}
}

// parseRecord parses a workload's line as a history record.
func (r *Recorder) parseRecord(text string) (model.Record, bool) {
	if !strings.HasPrefix(text, "{") {
		return model.Record{}, false
	}
	record, err := r.parser.Parse(text)
	return record, err == nil && record.Client != "" && record.Phase != "" && record.Call != ""
}

// note keeps the first error.
func (r *Recorder) note(err error) { r.failed = cmp.Or(r.failed, err) }

// withRoster calls use under the mutex.
func (r *Recorder) withRoster(use func(*roster)) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	use(r.roster)
}

// state returns the roster's state. Its maps and its faults in force may change meanwhile, so they must not be read.
func (r *Recorder) state() (state rosterState) {
	r.withRoster(func(c *roster) { state = c.rosterState })
	return state
}

// complete adds what the recorder has counted to a run and its plan.
func (r *Recorder) complete(made *run.Run, plan *run.Plan) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	plan.Exits = r.roster.exits()
	made.HistoryRecords = r.recorded
	made.Clients = map[string][]string{}
	for _, m := range made.Machines {
		if m.Beside != "" {
			made.Clients[m.Name] = slices.Clone(r.clients[m.Name])
		}
	}
}

// resolve calls roster.resolve under the mutex.
func (r *Recorder) resolve(number int, fault scenarios.Fault) (injection Injection, text string, err error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.roster.resolve(number, fault)
}

func (r *Recorder) sampled(samples []run.ClockSample) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, sample := range samples {
		r.note(r.output.clock(sample))
	}
}

// ended returns the programs that have ended so far.
func (r *Recorder) ended() []exit {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return slices.Clone(r.exits)
}

// flush flushes all files and returns the first write error so far.
func (r *Recorder) flush() error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.note(r.output.flush())
	return r.failed
}

// close flushes and closes all files.
func (r *Recorder) close() error {
	err := r.flush()
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return errors.Join(err, r.output.close())
}
