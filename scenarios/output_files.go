package scenarios

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"

	"muster/model"
	"muster/model/run"
)

// fileOutput writes the files of JSON lines in a run folder.
type fileOutput struct {
	folder  run.Folder
	history *lineWriter
	clocks  *lineWriter
	logs    map[string]*lineWriter
	// optional holds, by name, the files that exist only if they have a line.
	optional map[string]*lineWriter
}

// newFileOutput creates the history, with its header, and the file of clock samples.
func newFileOutput(folder run.Folder, header model.Header) (o *fileOutput, err error) {
	o = &fileOutput{folder: folder, logs: map[string]*lineWriter{}, optional: map[string]*lineWriter{}}
	if o.history, err = newLineWriter(folder.Path(run.HistoryFile)); err != nil {
		return nil, err
	}
	if o.clocks, err = newLineWriter(folder.Path(run.ClocksFile)); err != nil {
		return nil, errors.Join(err, o.history.close())
	}
	if err := o.history.write(header); err != nil {
		return nil, errors.Join(err, o.close())
	}
	return o, nil
}

func (o *fileOutput) record(r model.Record) error { return o.history.writeRecord(r) }

func (o *fileOutput) delay(d run.Delay) error { return o.writeOptional(run.DelaysFile, d) }

func (o *fileOutput) assertion(a run.Assertion) error { return o.writeOptional(run.AssertionsFile, a) }

func (o *fileOutput) clock(sample run.ClockSample) error { return o.clocks.write(sample) }

func (o *fileOutput) log(machine string, line run.LogLine, _ *run.NodeEvent) error {
	if o.logs[machine] == nil {
		log, err := newLineWriter(o.folder.Path(run.LogsFolder, machine+".jsonl"))
		if err != nil {
			return err
		}
		o.logs[machine] = log
	}
	return o.logs[machine].write(line)
}

// writeOptional adds a line to an optional file.
func (o *fileOutput) writeOptional(name string, value any) error {
	file, err := o.optionalFile(name)
	if err != nil {
		return err
	}
	return file.write(value)
}

func (o *fileOutput) fork(folder run.Folder, header model.Header) (output, error) {
	f, err := newFileOutput(folder, header)
	if err != nil {
		return nil, err
	}
	if err := f.resume(o.lineCounts(), o.folder); err != nil {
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

// lineCounts returns the current lengths.
func (o *fileOutput) lineCounts() lineCounts {
	t := lineCounts{History: o.history.lines, Clocks: o.clocks.lines, Logs: map[string]int{},
		Optional: map[string]int{}}
	for name, file := range o.optional {
		t.Optional[name] = file.lines
	}
	for machine, log := range o.logs {
		t.Logs[machine] = log.lines
	}
	return t
}

// resume makes a new output continue after the given line counts. It copies the earlier lines from past, except the
// header. If past is "", it only adopts the counts.
func (o *fileOutput) resume(before lineCounts, past run.Folder) error {
	err := errors.Join(o.history.follow(past, run.HistoryFile, before.History),
		o.clocks.follow(past, run.ClocksFile, before.Clocks))
	for _, machine := range slices.Sorted(maps.Keys(before.Logs)) {
		name := filepath.Join(run.LogsFolder, machine+".jsonl")
		log, logErr := newLineWriter(o.folder.Path(name))
		if logErr != nil {
			return errors.Join(err, logErr)
		}
		o.logs[machine] = log
		err = errors.Join(err, log.follow(past, name, before.Logs[machine]))
	}
	for _, name := range slices.Sorted(maps.Keys(before.Optional)) {
		file, fileErr := o.optionalFile(name)
		if fileErr != nil {
			return errors.Join(err, fileErr)
		}
		err = errors.Join(err, file.follow(past, name, before.Optional[name]))
	}
	return err
}

// optionalFile returns an optional file, and creates it if necessary.
func (o *fileOutput) optionalFile(name string) (*lineWriter, error) {
	if o.optional[name] == nil {
		file, err := newLineWriter(o.folder.Path(name))
		if err != nil {
			return nil, err
		}
		o.optional[name] = file
	}
	return o.optional[name], nil
}

// writers returns the open files.
func (o *fileOutput) writers() []*lineWriter {
	all := []*lineWriter{o.history, o.clocks}
	for _, machine := range slices.Sorted(maps.Keys(o.logs)) {
		all = append(all, o.logs[machine])
	}
	for _, name := range slices.Sorted(maps.Keys(o.optional)) {
		all = append(all, o.optional[name])
	}
	return all
}

func (o *fileOutput) flush() (first error) {
	for _, w := range o.writers() {
		err := w.flush()
		if first == nil {
			first = err
		}
	}
	return first
}

func (o *fileOutput) close() (err error) {
	for _, w := range o.writers() {
		err = errors.Join(err, w.close())
	}
	return err
}
