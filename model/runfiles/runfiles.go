// Package runfiles removes and replaces the files of a run, and leaves whatever else a user keeps in its folder.
package runfiles

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"

	"muster/model/run"
)

// OriginFile names the scenario file of a run.
const OriginFile = "origin.json"

// names are the fixed names in a run folder. run.json is removed last.
var names = []string{
	run.PlanFile, run.HistoryFile, run.TraceFile, run.FullTraceFile, run.OlderFullTraceFile, run.ClocksFile,
	run.DelaysFile, run.EditedFile, OriginFile, run.TallyFile, run.TrialsFolder,
	run.VerdictsFile, run.FiguresFile, run.ReportFile, run.LogsFolder, run.PlotsFolder,
	run.AssertionsFile, run.OmittedFile, run.RerunFile, run.CompressedHistoryFile, run.CheckpointsFolder, run.RunFile,
}

// isForeign reports whether an entry of a run folder is not the run's.
func isForeign(entry fs.DirEntry) bool {
	isPicture, _ := path.Match(run.ViolationPicture("*"), entry.Name()) // the pattern is valid
	return !isPicture && !slices.Contains(names, entry.Name())
}

// RefuseLive returns an error if a folder holds a live run, which cannot be made again.
func RefuseLive(folder run.Folder) error {
	if r, err := folder.ReadRun(); err == nil && r.Stage == "live" {
		return fmt.Errorf("%s holds a live run, which muster never replaces; choose another folder", folder)
	}
	return nil
}

// Clear creates a run folder or removes an earlier run's files from it. It refuses a live run, and a folder that holds
// something else.
func Clear(folder run.Folder) error {
	if err := RefuseLive(folder); err != nil {
		return err
	}
	entries, err := os.ReadDir(string(folder))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return os.MkdirAll(string(folder), 0o777)
	case err != nil:
		return err
	case len(entries) == 0:
		return nil
	}
	// A run killed early may have left its other files but no run.json.
	if _, err := os.Stat(folder.Path(run.RunFile)); err != nil && slices.ContainsFunc(entries, isForeign) {
		return fmt.Errorf("%s is not empty and is not a run folder (it has no %s); empty it or choose another",
			folder, run.RunFile)
	}
	return Remove(folder)
}

// Remove removes a run's files.
func Remove(folder run.Folder) error {
	pictures, _ := fs.Glob(os.DirFS(string(folder)), run.ViolationPicture("*")) // the pattern is valid
	for _, name := range append(pictures, names...) {
		if err := os.RemoveAll(folder.Path(name)); err != nil {
			return err
		}
	}
	return nil
}
