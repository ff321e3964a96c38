package run

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
)

// recordPatterns match the recorded files that muster reads, apart from run.json. Hidden files are those of editors and
// file managers.
var recordPatterns = []string{
	PlanFile, HistoryFile, CompressedHistoryFile, TraceFile, FullTraceFile, OlderFullTraceFile, ClocksFile, DelaysFile,
	AssertionsFile, LogsFolder + "/[^.]*.jsonl",
}

// records returns the names of the recorded files that the folder holds.
func (f Folder) records() (names []string) {
	for _, pattern := range recordPatterns {
		found, _ := fs.Glob(os.DirFS(f.Path(".")), pattern) // the pattern is valid
		names = append(names, found...)
	}
	return names
}

// Seal sets r.Checksums, and writes r to run.json. The run's other files must be complete.
func (f Folder) Seal(r *Run) error {
	text, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("%s: %w", f.Path(RunFile), err)
	}
	sums := map[string]string{}
	if sums[RunFile], err = runChecksum(text); err != nil {
		return fmt.Errorf("%s: %w", f.Path(RunFile), err)
	}
	for _, name := range f.records() {
		if sums[name], err = f.checksum(name); err != nil {
			return fmt.Errorf("checksum: %w", err)
		}
	}
	r.Checksums = sums
	return f.WriteJSON(RunFile, r)
}

// IsSealed reports whether every recorded file has a checksum. A killed run is not sealed.
func (r Run) IsSealed() bool { return r.Checksums[RunFile] != "" }

// runChecksum returns the checksum of the content of run.json, whatever its layout. It leaves out the checksums, and
// the cost, in which equal runs differ.
func runChecksum(text []byte) (string, error) {
	var content map[string]any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&content); err != nil {
		return "", err
	}
	delete(content, "checksums")
	delete(content, "cost")
	canonical, err := json.Marshal(content)
	return fmt.Sprintf("%x", sha256.Sum256(canonical)), err
}

func (f Folder) checksum(name string) (string, error) {
	if name == RunFile {
		var text json.RawMessage
		if err := f.ReadJSON(RunFile, &text); err != nil {
			return "", err
		}
		return runChecksum(text)
	}
	file, err := os.Open(f.Path(name))
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "", fmt.Errorf("%s: %w", file.Name(), err)
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}

// Intact returns an error that names a recorded file that was changed, removed or added since the run. In a run that is
// not sealed, it only checks the files that have a checksum, and that a finished run has a plan.
func (f Folder) Intact(r Run) error {
	present := append(f.records(), RunFile)
	for _, name := range slices.Sorted(maps.Keys(r.Checksums)) {
		if !slices.Contains(present, name) {
			return f.damaged(r, "no "+name+", although the run wrote one")
		}
		have, err := f.checksum(name)
		if err != nil {
			return err
		}
		if have != r.Checksums[name] {
			return f.damaged(r, name+" has changed since the run")
		}
	}
	for _, name := range present {
		if r.IsSealed() && r.Checksums[name] == "" {
			return fmt.Errorf("%s is damaged or edited: the run did not write %s; move that file elsewhere", f, name)
		}
	}
	_, err := os.Stat(f.Path(PlanFile))
	if errors.Is(err, fs.ErrNotExist) && r.Interrupted == "" {
		return f.damaged(r, "no "+PlanFile+", although every run writes one, even without faults")
	}
	return nil
}

// IntactIfSealed is Intact for the readers of stored verdicts and figures. Those accept a folder that is not sealed
// without its records.
func (f Folder) IntactIfSealed(r Run) error {
	if !r.IsSealed() {
		return nil
	}
	return f.Intact(r)
}

func (f Folder) damaged(r Run, how string) error {
	err := fmt.Errorf("%s is damaged or edited: %s; restore the folder", f, how)
	if r.Replay != "" {
		err = fmt.Errorf("%w, or repeat the run (%s)", err, r.Replay)
	}
	return err
}
