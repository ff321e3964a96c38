package run

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// summed lists the files that verdicts and replays depend on. They do not change after the run.
var summed = []string{
	PlanFile, HistoryFile, CompressedHistoryFile, DelaysFile, AssertionsFile, TraceFile, FullTraceFile,
}

// Checksums computes Run.Checksums. The files must be complete. Missing ones are left out.
func (f Folder) Checksums() (map[string]string, error) {
	sums := map[string]string{}
	for _, name := range summed {
		sum, err := f.checksum(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("checksum: %w", err)
		}
		sums[name] = sum
	}
	return sums, nil
}

func (f Folder) checksum(name string) (string, error) {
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

// Intact returns an error that names a file changed or removed since the run. For a run without checksums it only
// checks that a finished run has a plan.
func (f Folder) Intact(r Run) error {
	for _, name := range summed {
		want, known := r.Checksums[name]
		if !known {
			continue
		}
		have, err := f.checksum(name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return f.damaged(r, "no "+name+", although the run wrote one")
		case err != nil:
			return err
		case have != want:
			return f.damaged(r, name+" has changed since the run")
		}
	}
	_, err := os.Stat(f.Path(PlanFile))
	if errors.Is(err, fs.ErrNotExist) && r.Interrupted == "" {
		return f.damaged(r, "no "+PlanFile+", although every run writes one, even without faults")
	}
	return nil
}

func (f Folder) damaged(r Run, how string) error {
	err := fmt.Errorf("%s is damaged or edited: %s; restore the folder", f, how)
	if r.Replay != "" {
		err = fmt.Errorf("%w, or repeat the run (%s)", err, r.Replay)
	}
	return err
}
