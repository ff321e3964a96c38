package execution

import (
	"cmp"
	"errors"
	"maps"
	"path/filepath"
	"slices"

	"muster/model"
	"muster/model/run"
)

// fileOutput writes the files of JSON lines in a run folder.
type fileOutput struct {
	folder run.Folder
	// files holds the open files by their paths in the folder. Except for the history and the clock samples, a file
	// exists only if it has a line.
	files map[string]*lineWriter
}

// newFileOutput creates the history, with its header, and the file of clock samples.
func newFileOutput(folder run.Folder, header model.Header) (*fileOutput, error) {
	o := &fileOutput{folder: folder, files: map[string]*lineWriter{}}
	_, err := o.file(run.ClocksFile)
	if err = cmp.Or(err, o.write(run.HistoryFile, header)); err != nil {
		return nil, errors.Join(err, o.close())
	}
	return o, nil
}

func (o *fileOutput) record(r model.Record) error { return o.files[run.HistoryFile].writeRecord(r) }

func (o *fileOutput) delay(d run.Delay) error { return o.write(run.DelaysFile, d) }

func (o *fileOutput) assertion(a run.Assertion) error { return o.write(run.AssertionsFile, a) }

func (o *fileOutput) clock(sample run.ClockSample) error { return o.write(run.ClocksFile, sample) }

func (o *fileOutput) log(machine string, line run.LogLine, _ *run.NodeEvent) error {
	return o.write(filepath.Join(run.LogsFolder, machine+".jsonl"), line)
}

// write adds a line to a file.
func (o *fileOutput) write(name string, value any) error {
	file, err := o.file(name)
	if err != nil {
		return err
	}
	return file.write(value)
}

// file returns a file, and creates it if necessary.
func (o *fileOutput) file(name string) (*lineWriter, error) {
	if o.files[name] == nil {
		file, err := newLineWriter(o.folder.Path(name))
		if err != nil {
			return nil, err
		}
		o.files[name] = file
	}
	return o.files[name], nil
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

// lineCounts returns the current length of each file. That of the history includes its header.
func (o *fileOutput) lineCounts() map[string]int {
	counts := map[string]int{}
	for name, file := range o.files {
		counts[name] = file.lines
	}
	return counts
}

// resume makes a new output continue after the given line counts. It copies the earlier lines from past, except the
// header. If past is "", it only adopts the counts.
func (o *fileOutput) resume(before map[string]int, past run.Folder) error {
	for _, name := range slices.Sorted(maps.Keys(before)) {
		file, err := o.file(name)
		if err == nil {
			err = file.follow(past, name, before[name])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (o *fileOutput) flush() (first error) {
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		first = cmp.Or(first, o.files[name].flush())
	}
	return first
}

func (o *fileOutput) close() (err error) {
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		err = errors.Join(err, o.files[name].close())
	}
	return err
}
