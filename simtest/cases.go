package simtest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"muster/internal/harness/simtestcore"
	"muster/model/text"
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

// saveCase saves a case beside the seed's earlier cases, which guard against other bugs. It returns the file.
func (a *attempt) saveCase(c simtestcore.Case) (string, error) {
	file := a.file() + ".json"
	for number := 2; ; number++ {
		if _, err := os.Stat(file); err != nil {
			return file, os.WriteFile(file, simtestcore.Encode(c), 0o644)
		}
		file = fmt.Sprintf("%s.%d.json", a.file(), number)
	}
}
