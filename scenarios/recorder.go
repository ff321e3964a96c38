package scenarios

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"muster/checker"
	"muster/internal/engine/records"
	"muster/model"
	"muster/model/run"
)

// Recorder writes a stage's output to the run folder and tracks what is needed to resolve roles. It is safe for
// concurrent use.
type Recorder struct {
	folder run.Folder

	mutex     sync.Mutex
	workloads map[string]bool
	// clients holds the sorted names of the clients seen so far, by workload machine.
	clients map[string][]string
	roster  *roster
	history *lineWriter
	clocks  *lineWriter
	logs    map[string]*lineWriter
	// optional holds, by name, the files that exist only if they have a line.
	optional map[string]*lineWriter
	exits    []exit
	// recorded is how many records the history has.
	recorded int
	// failed is the first write error. The execution collects it, because a stage could not act on it.
	failed error
}

// exit is a program that ended.
type exit struct {
	t       time.Duration
	machine string
	reason  string
	// orderly is true if the exit status was 0.
	orderly bool
}

// newRecorder creates the history, with its header, and the file of clock samples.
func newRecorder(folder run.Folder, header model.Header) (*Recorder, error) {
	r := &Recorder{
		folder:    folder,
		workloads: map[string]bool{},
		clients:   map[string][]string{},
		roster:    newRoster(header.Nodes, seeding{header.Seed, header.Scenario}),
		logs:      map[string]*lineWriter{},
		optional:  map[string]*lineWriter{},
	}
	var err error
	if r.history, err = newLineWriter(folder.Path(run.HistoryFile)); err != nil {
		return nil, err
	}
	if r.clocks, err = newLineWriter(folder.Path(run.ClocksFile)); err != nil {
		return nil, errors.Join(err, r.history.close())
	}
	if err := r.history.write(header); err != nil {
		return nil, errors.Join(err, r.close())
	}
	return r, nil
}

// fork returns a recorder in another folder, with a new header and a copy of all records so far.
func (r *Recorder) fork(folder run.Folder, header model.Header) (*Recorder, error) {
	if err := r.flush(); err != nil {
		return nil, err
	}
	f, err := newRecorder(folder, header)
	if err != nil {
		return nil, err
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	f.workloads, f.roster = maps.Clone(r.workloads), r.roster.clone(seeding{header.Seed, header.Scenario})
	f.exits = slices.Clone(r.exits)
	for machine, names := range r.clients {
		f.clients[machine] = slices.Clone(names)
	}
	if err := f.resume(r.lineCounts(), r.folder); err != nil {
		return nil, errors.Join(err, f.close())
	}
	return f, nil
}

// lineCounts holds the lengths of a recorder's files. The history's length includes its header.
type lineCounts struct {
	History  int            `json:"history"`
	Clocks   int            `json:"clocks"`
	Logs     map[string]int `json:"logs"`
	Optional map[string]int `json:"optional"`
}

// lineCounts returns the current lengths. The caller holds the mutex.
func (r *Recorder) lineCounts() lineCounts {
	t := lineCounts{History: r.history.lines, Clocks: r.clocks.lines, Logs: map[string]int{},
		Optional: map[string]int{}}
	for name, file := range r.optional {
		t.Optional[name] = file.lines
	}
	for machine, log := range r.logs {
		t.Logs[machine] = log.lines
	}
	return t
}

// resume makes a new recorder continue after the given line counts. It copies the earlier lines from past, except the
// header. If past is "", it only adopts the counts. The caller must have exclusive access.
func (r *Recorder) resume(before lineCounts, past run.Folder) error {
	r.recorded = before.History - r.history.lines
	err := errors.Join(r.history.follow(past, run.HistoryFile, before.History),
		r.clocks.follow(past, run.ClocksFile, before.Clocks))
	for _, machine := range slices.Sorted(maps.Keys(before.Logs)) {
		name := filepath.Join(run.LogsFolder, machine+".jsonl")
		log, logErr := newLineWriter(r.folder.Path(name))
		if logErr != nil {
			return errors.Join(err, logErr)
		}
		r.logs[machine] = log
		err = errors.Join(err, log.follow(past, name, before.Logs[machine]))
	}
	for _, name := range slices.Sorted(maps.Keys(before.Optional)) {
		file, fileErr := r.optionalFile(name)
		if fileErr != nil {
			return errors.Join(err, fileErr)
		}
		err = errors.Join(err, file.follow(past, name, before.Optional[name]))
	}
	return err
}

// keep stores the roles and line counts in a checkpoint.
func (r *Recorder) keep(state *checkpoint) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	state.Names, state.Serving, state.Removing = r.roster.names, r.roster.serving, r.roster.removing
	state.Leader, state.Term, state.Suffering = r.roster.leader, r.roster.term, r.roster.inForce
	state.Taken, state.Clients, state.DataLoss.Exits = r.lineCounts(), r.clients, r.roster.afterDataLoss
}

// restore loads a checkpoint into a new recorder; see resume.
func (r *Recorder) restore(state checkpoint, past run.Folder) error {
	r.machines(state.Machines)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	clear(r.roster.names)
	maps.Copy(r.roster.names, state.Names)
	maps.Copy(r.roster.serving, state.Serving)
	maps.Copy(r.clients, state.Clients)
	r.roster.leader, r.roster.term, r.roster.inForce = state.Leader, state.Term, state.Suffering
	r.roster.afterDataLoss, r.roster.removing = state.DataLoss.Exits, state.Removing
	return r.resume(state.Taken, past)
}

// Printed records a line of a program's output. History records on a workload's standard output go into the history,
// with the line's time. Everything else goes into the machine's log.
func (r *Recorder) Printed(machine string, line run.LogLine) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.workloads[machine] && line.Stream == 1 {
		if record, ok := parseRecord(line.Text); ok {
			record.T = line.T
			r.recorded++
			r.roster.recorded(record)
			if at, known := slices.BinarySearch(r.clients[machine], record.Client); !known {
				r.clients[machine] = slices.Insert(r.clients[machine], at, record.Client)
			}
			r.note(r.history.writeRecord(record))
			return
		}
	}
	if event, ok := run.ParseNodeEvent(machine, line); ok {
		r.roster.logged(event)
	}
	log, ok := r.logs[machine]
	if !ok {
		var err error
		if log, err = newLineWriter(r.folder.Path(run.LogsFolder, machine+".jsonl")); err != nil {
			r.note(err)
			return
		}
		r.logs[machine] = log
	}
	r.note(log.write(line))
}

// Delayed records that a fault delayed a goroutine.
func (r *Recorder) Delayed(delay run.Delay) { r.writeOptional(run.DelaysFile, delay) }

// Asserted records an assertion of a program.
func (r *Recorder) Asserted(a run.Assertion) { r.writeOptional(run.AssertionsFile, a) }

// writeOptional adds a line to an optional file.
func (r *Recorder) writeOptional(name string, value any) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	file, err := r.optionalFile(name)
	if err == nil {
		err = file.write(value)
	}
	r.note(err)
}

// optionalFile returns an optional file, and creates it if necessary. The caller holds the mutex.
func (r *Recorder) optionalFile(name string) (*lineWriter, error) {
	if r.optional[name] == nil {
		file, err := newLineWriter(r.folder.Path(name))
		if err != nil {
			return nil, err
		}
		r.optional[name] = file
	}
	return r.optional[name], nil
}

// Exited records that a machine's program ended. reason is a text such as "exit status 2", and orderly means status 0.
// A stage calls it for every exit that it did not force. The run continues if the program was asked to end, if the
// node is no longer a member, or if a disk fault explains the exit (run.Fault.Fells).
func (r *Recorder) Exited(machine string, t time.Duration, reason string, orderly bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.roster.mayEnd(machine) || r.roster.excuseExit(machine, t, reason) ||
		orderly && r.roster.excuseRemoved(machine, t) {
		return
	}
	r.exits = append(r.exits, exit{t: t, machine: machine, reason: reason, orderly: orderly})
}

// parseRecord parses a workload's line as a history record.
func parseRecord(text string) (model.Record, bool) {
	if len(text) == 0 || text[0] != '{' {
		return model.Record{}, false
	}
	record, err := records.Parse([]byte(text))
	return record, err == nil && record.Client != "" && record.Phase != "" && record.Call != ""
}

// note keeps the first error.
func (r *Recorder) note(err error) {
	if r.failed == nil {
		r.failed = err
	}
}

func (r *Recorder) machines(machines []run.Machine) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, machine := range machines {
		if machine.Role == roleWorkload {
			r.workloads[machine.Name] = true
		}
	}
	r.roster.machines(machines)
}

// clientsOf returns the clients seen so far on a workload machine.
func (r *Recorder) clientsOf(machine string) []string {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return slices.Clone(r.clients[machine])
}

// resolve calls roster.resolve under the mutex.
func (r *Recorder) resolve(number int, fault Fault) (injection Injection, text string, err error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.roster.resolve(number, fault)
}

// injected calls roster.injected under the mutex.
func (r *Recorder) injected(injection Injection) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.roster.injected(injection)
}

func (r *Recorder) sampled(samples []run.ClockSample) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, sample := range samples {
		r.note(r.clocks.write(sample))
	}
}

// ended returns the programs that have ended so far.
func (r *Recorder) ended() []exit {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return slices.Clone(r.exits)
}

// excused calls roster.exits under the mutex.
func (r *Recorder) excused() []run.Exit {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.roster.exits()
}

// dataLoss returns the exits after a wipe or a restore so far.
func (r *Recorder) dataLoss() checker.DataLoss {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return checker.DataLoss{Exits: slices.Clone(r.roster.afterDataLoss)}
}

// records returns how many records the history has so far.
func (r *Recorder) records() int {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.recorded
}

// writers returns the open files. The caller holds the mutex.
func (r *Recorder) writers() []*lineWriter {
	all := []*lineWriter{r.history, r.clocks}
	for _, machine := range slices.Sorted(maps.Keys(r.logs)) {
		all = append(all, r.logs[machine])
	}
	for _, name := range slices.Sorted(maps.Keys(r.optional)) {
		all = append(all, r.optional[name])
	}
	return all
}

// flush flushes all files and returns the first write error so far.
func (r *Recorder) flush() error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, w := range r.writers() {
		r.note(w.flush())
	}
	return r.failed
}

// close flushes and closes all files.
func (r *Recorder) close() error {
	err := r.flush()
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, w := range r.writers() {
		err = errors.Join(err, w.close())
	}
	return err
}
