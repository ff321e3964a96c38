package explore

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/gofrs/flock"
	"github.com/google/renameio/v2"

	"muster/model/text"
)

// JournalFile holds the corpus in a search's folder: a header, then the entries of each round on a line.
const JournalFile = "corpus.jsonl"

const journalFormat = 1

// header is the first line of a journal.
type header struct {
	Format int `json:"format"`
	// Build identifies the programs that ran. With other programs, the same cases give different runs.
	Build string `json:"build"`
	// Inherited are the cases of an earlier build. The first rounds run them again.
	Inherited []Case `json:"inherited,omitempty"`
}

// journal is the corpus on disk. Only one search at a time can open it.
type journal struct {
	file *os.File
	lock *flock.Flock
}

// openJournal reads the journal in a folder, or creates one.
func openJournal(folder, build string) (*journal, *corpus, error) {
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return nil, nil, err
	}
	j := &journal{lock: flock.New(filepath.Join(folder, "lock"))}
	switch locked, err := j.lock.TryLock(); {
	case err != nil:
		return nil, nil, err
	case !locked:
		return nil, nil, fmt.Errorf("another search is using %s; wait for it or choose another folder", folder)
	}
	path := filepath.Join(folder, JournalFile)
	c, err := recoverJournal(path, build)
	if err == nil {
		j.file, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	}
	if err != nil {
		return nil, nil, errors.Join(err, j.lock.Close())
	}
	return j, c, nil
}

// recoverJournal returns the corpus of the journal at path. It removes a partial last line, or starts a new journal if
// there is none for this build.
func recoverJournal(path, build string) (*corpus, error) {
	h := header{Format: journalFormat, Build: build}
	file, err := text.Open(path, maxJournalBytes)
	if err == nil {
		defer file.Close()
		c, whole, err := readJournal(file)
		if err != nil {
			return nil, fmt.Errorf("%s: %w (remove the file to start over)", path, err)
		}
		if c.Build == build {
			return c, os.Truncate(path, whole)
		}
		h.Inherited = c.legacy()
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	line, err := json.Marshal(h)
	if err != nil {
		return nil, err
	}
	return newCorpus(h), renameio.WriteFile(path, append(line, '\n'), 0o666)
}

// readJournal returns the corpus and the length of the complete lines in bytes. A search that was killed may leave a
// partial line after them.
func readJournal(r io.Reader) (c *corpus, whole int64, err error) {
	lines := bufio.NewReaderSize(r, 1<<20)
	for number := 1; ; number++ {
		line, err := readLine(lines)
		switch {
		case err == io.EOF && c != nil:
			return c, whole, nil
		case err == io.EOF:
			err = errors.New("the header is missing")
		case err == nil && c == nil:
			c, err = decodeHeader(line)
		case err == nil:
			var entries []Entry
			entries, err = decodeEntries(line)
			c.add(entries)
		}
		if err != nil {
			return nil, 0, fmt.Errorf("line %d: %w", number, err)
		}
		whole += int64(len(line))
	}
}

// maxJournalBytes limits a journal, which is read into memory.
const maxJournalBytes = 4 << 30

// maxLineBytes limits one line of a journal. The header holds all cases that were inherited from another build.
const maxLineBytes = 256 << 20

// readLine is like ReadBytes, with a limit.
func readLine(r *bufio.Reader) ([]byte, error) {
	var parts [][]byte
	for size := 0; size <= maxLineBytes; {
		part, err := r.ReadSlice('\n')
		if parts, size = append(parts, bytes.Clone(part)), size+len(part); !errors.Is(err, bufio.ErrBufferFull) {
			return bytes.Join(parts, nil), err
		}
	}
	return nil, fmt.Errorf("the line is too long; the limit is %d MiB", maxLineBytes>>20)
}

func decodeHeader(line []byte) (*corpus, error) {
	var h header
	if err := json.Unmarshal(line, &h); err != nil {
		return nil, err
	}
	if h.Format != journalFormat {
		return nil, fmt.Errorf("unsupported format %d; this build reads format %d", h.Format, journalFormat)
	}
	for _, c := range h.Inherited {
		if err := c.validate(); err != nil {
			return nil, err
		}
	}
	return newCorpus(h), nil
}

func decodeEntries(line []byte) ([]Entry, error) {
	var entries []Entry
	if err := json.Unmarshal(line, &entries); err != nil {
		return nil, err
	}
	for _, e := range entries {
		if err := e.validate(); err != nil {
			return nil, err
		}
		for _, m := range slices.Concat(e.Moments, e.Delays) {
			if m.At < 0 || m.For < 0 || m.At > e.Until-justAfter-m.For || m.Node < 1 ||
				m.Node > e.Scenario.Cluster.Nodes+e.Scenario.Cluster.Spares {
				return nil, fmt.Errorf("invalid moment of node %d at %v; the node must be in the cluster and the "+
					"time before %v",
					m.Node, m.At, e.Until)
			}
		}
	}
	return entries, nil
}

// validate returns an error for a case that a search could not vary.
func (c *Case) validate() error {
	s, fewest := c.Scenario, 3
	if c.Hunt != nil {
		if err := c.validateHunt(); err != nil {
			return err
		}
		fewest = 1
	}
	switch {
	case c.Until <= c.from() || c.Until >= min(s.Lasts, 10*time.Minute):
		return fmt.Errorf("faults end at %v, but must end after %v, within the run and before 10m", c.Until, c.from())
	case s.Cluster.Nodes < fewest || s.Cluster.Nodes > 5:
		return fmt.Errorf("nodes must be %d to 5, got %d", fewest, s.Cluster.Nodes)
	case s.Load.ObserveInterval <= 0 || s.Load.Stop <= s.Load.WarmUp:
		return errors.New("the load must have observers and a stop time")
	}
	return s.Validate()
}

func (j *journal) write(entries []Entry) error { return json.NewEncoder(j.file).Encode(entries) }

func (j *journal) close() error { return errors.Join(j.file.Close(), j.lock.Close()) }
