package simtest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"muster/model/text"
	"muster/simtest/simtestcore"
)

// savedCase is a case from testdata.
type savedCase struct {
	simtestcore.Case
	file string
}

// maxCaseBytes limits the file of a saved case or seed.
const maxCaseBytes = 64 << 20

// savedCases reads the cases of the seed. Those of seed 7 are 7.json, 7.2.json and so on.
func (a *attempt) savedCases() (cases []savedCase, err error) {
	entries, err := os.ReadDir(seedFolder(a.test))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the saved cases: %w", err)
	}
	for _, entry := range entries {
		if seed, ok := seedOf(entry.Name()); !ok || seed != a.seed || !strings.HasSuffix(entry.Name(), ".json") {
			continue
		}
		c := savedCase{file: filepath.Join(seedFolder(a.test), entry.Name())}
		written, err := text.ReadAtMost(c.file, maxCaseBytes)
		if err == nil {
			c.Case, err = simtestcore.Decode(written, a.seed)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w; correct or delete that file", c.file, err)
		}
		cases = append(cases, c)
	}
	return cases, nil
}

// The files of one failure, which users commit, are its seed, its case and its record. Together they have at most
// maxSaved bytes. The record can be cut and the case cannot, so the record gets what the other two leave.
const (
	maxSaved     = 96_000
	maxSavedCase = 64_000
)

// saveFailure saves the case of a failure after shrinking, with its record. Shrinking lists the clients' calls, which
// the original case leaves to the seed. So the original is saved instead if only that is small enough.
func (a *attempt) saveFailure(t testing.TB, shrunk, original simtestcore.Result) {
	t.Helper()
	saved := shrunk
	encoded, fits := simtestcore.EncodeWithin(saved.Case(), maxSavedCase)
	if !fits {
		saved = original
		if encoded, fits = simtestcore.EncodeWithin(saved.Case(), maxSavedCase); !fits {
			t.Log("the case is too large to save, and the seed alone may not repeat it; " +
				"give -muster.shrink more time, or shorten the test")
			return
		}
		t.Log("the shrunk case has too many calls to save, so it is replaced by the original; " +
			"give -muster.shrink more time")
	}
	file, err := a.saveCase(encoded)
	if err != nil {
		t.Logf("saving the case: %v", err)
		return
	}
	t.Log("its faults and calls are saved in " + file)
	a.saveRecord(t, file, saved, maxSaved-len(encoded))
}

// saveCase saves a case beside the seed's earlier cases, which guard against other bugs. It returns the file.
func (a *attempt) saveCase(encoded []byte) (string, error) {
	file := a.file() + ".json"
	for number := 2; ; number++ {
		if _, err := os.Stat(file); err != nil {
			return file, os.WriteFile(file, encoded, 0o644)
		}
		file = fmt.Sprintf("%s.%d.json", a.file(), number)
	}
}
