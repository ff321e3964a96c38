package runs

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"muster/model/filelock"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/scenarios"
)

// Claim creates a folder of runs, and waits until no other command writes runs into it. It says so on log.
func Claim(ctx context.Context, out string, log io.Writer) (release func(), _ error) {
	if err := os.MkdirAll(out, 0o777); err != nil {
		return nil, fmt.Errorf("--out must be a writable folder: %w", err)
	}
	return filelock.Lock(ctx, out, func() {
		fmt.Fprintf(log, "waiting for another muster that writes to %s; to run beside it, give another --out\n", out)
	})
}

// stampLayout is the format of the time in a folder's name.
const stampLayout = "20060102-150405"

// folderName splits a folder's path into its words, its time, and its seed.
var folderName = regexp.MustCompile(`(?s)^(.*?)(-\d{8}-\d{6})?(-seed\d+)?$`)

// withWord returns a folder's name with a word before its seed, in place of any time.
func withWord(folder run.Folder, word string) run.Folder {
	parts := folderName.FindStringSubmatch(string(folder))
	return run.Folder(Name(parts[1], word) + parts[3])
}

// isUsed reports whether anything is in a folder.
func isUsed(folder run.Folder) bool {
	entries, _ := os.ReadDir(string(folder)) // a run reports a folder that it cannot use
	return len(entries) > 0
}

// Unused returns a folder if it is empty or missing, and otherwise one whose name also has the time.
func Unused(folder run.Folder) run.Folder {
	for at := time.Now(); isUsed(folder); at = at.Add(time.Second) {
		folder = Stamped(folder, at)
	}
	return folder
}

// Stamped returns a folder's name with a time in it.
func Stamped(folder run.Folder, at time.Time) run.Folder {
	return withWord(folder, at.Format(stampLayout))
}

// Latest returns the folder that Unused has returned last for a folder.
func Latest(folder run.Folder) run.Folder {
	plain := withWord(folder, "")
	out := filepath.Dir(string(plain))
	entries, _ := os.ReadDir(out) // then there is no other
	latest := plain
	for _, entry := range entries { // they are sorted by name, and so by time
		other := run.Folder(filepath.Join(out, entry.Name()))
		if other != plain && withWord(other, "") == plain {
			latest = other
		}
	}
	return latest
}

// origin is the content of runfiles.OriginFile.
type origin struct {
	// File is the path of the scenario file from the folder of the runs, so that both may move together.
	File string `json:"scenario_file"`
}

func originOf(j scenarios.Job) origin {
	if j.Scenario.File == "" {
		return origin{}
	}
	file := resolved(j.Scenario.File)
	if relative, err := filepath.Rel(resolved(filepath.Dir(string(j.Folder))), file); err == nil {
		file = relative
	}
	return origin{File: filepath.ToSlash(file)}
}

// resolved returns an absolute path without links, as far as that can be found.
func resolved(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if direct, err := filepath.EvalSymlinks(path); err == nil {
		path = direct
	}
	return path
}

// RecordOrigin notes in a job's folder which file its scenario is from, if any.
func RecordOrigin(j scenarios.Job) error {
	if j.Scenario.File == "" {
		return os.RemoveAll(j.Folder.Path(runfiles.OriginFile)) // a worker of a sweep may have had a file
	}
	return j.Folder.WriteJSON(runfiles.OriginFile, originOf(j))
}

// Apart returns a folder, unless it belongs to a run that isOwn rejects. The name then gets a hash of identity. isOwn
// also gets the folder in which that run is.
func Apart(folder run.Folder, identity string, isOwn func(run.Run, run.Folder) bool) run.Folder {
	sum := sha256.Sum256([]byte(identity))
	apart := withWord(folder, fmt.Sprintf("%x", sum[:3]))
	occupant := runfiles.Occupant(folder)
	r, err := occupant.ReadRun()
	if isUsed(runfiles.Occupant(apart)) || err == nil && !isOwn(r, occupant) {
		return apart
	}
	return folder
}

// Place returns the folder for a job's run on a stage, [Apart] from the run of any other scenario, file or stage.
func Place(j scenarios.Job, stage string) run.Folder {
	own := originOf(j)
	return Apart(j.Folder, j.Scenario.Name+"\n"+own.File+"\n"+stage, func(r run.Run, at run.Folder) bool {
		if r.Scenario != j.Scenario.Name || r.Stage != stage {
			return false
		}
		var recorded origin
		if at.ReadJSON(runfiles.OriginFile, &recorded) == nil {
			return recorded == own
		}
		// Without that record, as after a kill, a run names its file only in its command.
		return j.Scenario.File == "" || strings.Contains(r.Replay, " "+run.CommandLine(j.Scenario.File)+" ")
	})
}
