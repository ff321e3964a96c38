package simtest

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"sync"

	"muster/checker/knownfile"
	"muster/internal/runner"
	"muster/internal/runner/programs"
)

var knownFile = flag.String("muster.known", "",
	"the `file` of the failures that Catalog accepts (default: "+defaultKnown+", if it exists)")

const defaultKnown = "testdata/simtest/known.yaml"

// knownPath returns the absolute path of the file of known failures, or "" if there is none.
func knownPath() string {
	if *knownFile != "" {
		return programs.Absolute(*knownFile)
	}
	if _, err := os.Stat(defaultKnown); errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	return programs.Absolute(defaultKnown)
}

// knownFailures counts the known failures of parallel runs.
type knownFailures struct {
	mutex sync.Mutex
	tally knownfile.Tally
}

func (k *knownFailures) add(result runner.Result) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	k.tally.Add(result.Run.Known, knownfile.Count(result.Verdicts))
}
