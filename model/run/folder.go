package run

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/renameio/v2"

	"muster/model"
	"muster/model/text"
)

// Folder is a run folder's path.
type Folder string

// Path returns the path of a file in the folder.
func (f Folder) Path(parts ...string) string {
	return filepath.Join(append([]string{string(f)}, parts...)...)
}

// ReadRun reads run.json. It refuses a folder whose data lie behind a link that leaves it.
func (f Folder) ReadRun() (Run, error) {
	var r Run
	if _, err := os.Lstat(f.Path(RunFile)); err == nil { // otherwise this may be any folder, of any size
		if err := f.checkLinks(); err != nil {
			return r, err
		}
	}
	if err := f.ReadJSON(RunFile, &r); err != nil {
		return r, err
	}
	r.Replay = r.upgradedReplay(f)
	return r, f.CheckFormat(RunFile, r.Format, Format)
}

// CheckFormat returns an error unless the format version of the named file is between 1 and newest.
func (f Folder) CheckFormat(name string, format, newest int) error {
	if format < 1 || format > newest {
		return fmt.Errorf("%s: unsupported format %d; this build reads formats 1 to %d", f.Path(name), format, newest)
	}
	return nil
}

// ReadPlan reads plan.json. A missing file yields an empty plan; [Folder.Intact] detects one that was lost.
func (f Folder) ReadPlan() (Plan, error) {
	var p Plan
	err := f.ReadJSON(PlanFile, &p)
	if errors.Is(err, fs.ErrNotExist) {
		return Plan{Format: Format}, nil
	}
	p.upgrade()
	return p, err
}

// maxLinesFile limits a history, a log or another file of JSON lines, in bytes. Each is read into memory.
const maxLinesFile = 4 << 30

// HistoryName returns HistoryFile, or CompressedHistoryFile if the folder has only that.
func (f Folder) HistoryName() string {
	if _, err := os.Lstat(f.Path(HistoryFile)); errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Lstat(f.Path(CompressedHistoryFile)); err == nil {
			return CompressedHistoryFile
		}
	}
	return HistoryFile
}

// OpenHistory returns the lines of the history, whether or not its file is compressed.
func (f Folder) OpenHistory() (io.ReadCloser, error) {
	name := f.HistoryName()
	file, err := text.Open(f.Path(name), maxLinesFile)
	if err != nil {
		return nil, err
	}
	if name == HistoryFile {
		return file, nil
	}
	lines, err := gzip.NewReader(file)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", file.Name(), err), file.Close())
	}
	return &decompressed{lines, file, maxLinesFile}, nil
}

// decompressed reads the content of a compressed file, and fails once it has more bytes than are left.
type decompressed struct {
	content io.Reader
	io.Closer
	left int64
}

func (d *decompressed) Read(into []byte) (int, error) {
	n, err := d.content.Read(into)
	if d.left -= int64(n); d.left < 0 {
		return 0, fmt.Errorf("the decompressed file is too large; the limit is %d MiB", maxLinesFile>>20)
	}
	return n, err
}

// ReadHistory reads the history.
func (f Folder) ReadHistory() (model.History, error) {
	file, err := f.OpenHistory()
	if err != nil {
		return model.History{}, err
	}
	defer file.Close()
	h, err := model.ReadHistory(file)
	if err != nil {
		return h, fmt.Errorf("%s: %w", f.Path(f.HistoryName()), err)
	}
	return h, nil
}

// ReadClocks reads clocks.jsonl; a run without one has no samples.
func (f Folder) ReadClocks() ([]ClockSample, error) {
	return readLines[ClockSample](f.Path(ClocksFile))
}

// Delays reads delays.jsonl, which is in the order of time. A run without that file has none.
func (f Folder) Delays() ([]Delay, error) { return readLines[Delay](f.Path(DelaysFile)) }

// ReadLogs reads what one machine printed.
func (f Folder) ReadLogs(machine string) ([]LogLine, error) {
	if name := machine + ".jsonl"; !filepath.IsLocal(name) {
		return nil, fmt.Errorf("%s: %q is not the name of a machine", f, machine)
	}
	return readLines[LogLine](f.Path(LogsFolder, machine+".jsonl"))
}

// NodeEvents reads the events of all nodes, sorted by true time.
func (f Folder) NodeEvents() ([]NodeEvent, error) {
	r, err := f.ReadRun()
	if err != nil {
		return nil, err
	}
	var events []NodeEvent
	for _, machine := range r.Nodes() {
		lines, err := f.ReadLogs(machine)
		if err != nil {
			return nil, err
		}
		for _, line := range lines {
			if event, ok := ParseNodeEvent(machine, line); ok {
				events = append(events, event)
			}
		}
	}
	slices.SortStableFunc(events, func(a, b NodeEvent) int { return cmp.Compare(a.T, b.T) })
	return events, nil
}

// ReadJSON reads one of the folder's JSON files, in any encoding that package text accepts.
func (f Folder) ReadJSON(name string, into any) error {
	decoded, err := text.ReadFile(f.Path(name))
	if err != nil {
		return err
	}
	if err := json.Unmarshal(decoded, into); err != nil {
		return fmt.Errorf("%s: %w", f.Path(name), err)
	}
	return nil
}

// WriteJSON writes one of the folder's JSON files atomically.
func (f Folder) WriteJSON(name string, value any) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(value); err != nil {
		return fmt.Errorf("%s: %w", f.Path(name), err)
	}
	return f.WriteFile(name, text.Bytes())
}

// WriteFile writes one of the folder's files atomically.
func (f Folder) WriteFile(name string, content []byte) error {
	path := f.Path(name)
	if within := filepath.Dir(name); isData(within) {
		if info, err := os.Lstat(f.Path(within)); err == nil && info.Mode()&fs.ModeSymlink != 0 {
			return errLink(f.Path(within))
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	return renameio.WriteFile(path, content, 0o666, renameio.WithExistingPermissions())
}

// RemoveCheckpoints deletes the checkpoints, if any, and returns their number and total size.
func (f Folder) RemoveCheckpoints() (files int, bytes int64, err error) {
	path := f.Path(CheckpointsFolder)
	entries, err := os.ReadDir(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, 0, nil
	}
	if err != nil {
		return 0, 0, fmt.Errorf("removing checkpoints: %w", err)
	}
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil { // otherwise it is already gone
			files, bytes = files+1, bytes+info.Size()
		}
	}
	if err := os.RemoveAll(path); err != nil {
		return 0, 0, fmt.Errorf("removing checkpoints: %w", err)
	}
	return files, bytes, nil
}

// Find returns the folders at or below path that hold a run.json, sorted. It fails if there are none.
func Find(path string) ([]Folder, error) {
	var folders []Folder
	err := filepath.WalkDir(path, func(at string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.Name() == TrialsFolder && at != path && isFamily(Folder(filepath.Dir(at))) {
			return fs.SkipDir // the run in the family's folder stands for these
		}
		if !entry.IsDir() && entry.Name() == RunFile {
			folders = append(folders, Folder(filepath.Dir(at)))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(folders) == 0 {
		return nil, fmt.Errorf("%s: no run folder here: found no %s in or below it", path, RunFile)
	}
	slices.Sort(folders)
	return folders, nil
}

// readLines reads JSON lines; a missing file has none, and a last line that was cut short is dropped.
func readLines[T any](path string) ([]T, error) {
	file, err := text.Open(path, maxLinesFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var values []T
	for lines := text.NewLines(file); ; {
		line, number, whole, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return values, nil
		}
		var value T
		if err == nil {
			err = json.Unmarshal(line, &value)
		}
		switch {
		case err == nil:
			values = append(values, value)
		case !whole && line != nil:
			return values, nil
		default:
			return values, fmt.Errorf("%s:%d: %w", path, number, err)
		}
	}
}
