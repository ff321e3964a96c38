package search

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

	"github.com/google/renameio/v2"

	"muster/model/filelock"
	"muster/model/text"
)

// JournalFile holds the corpus in a search's folder: a header, then the entries of each round on a line.
const JournalFile = "corpus.jsonl"

const journalFormat = 1

// header is the first line of a journal.
type header[C any] struct {
	Format int `json:"format"`
	// Build identifies the programs that ran. With other programs, the same cases give different runs.
	Build string `json:"build"`
	// Inherited are the cases of an earlier build. The first rounds run them again.
	Inherited []C `json:"inherited,omitempty"`
}

// journal is the corpus on disk. Only one search at a time can open it.
type journal struct {
	file   *os.File
	unlock func()
}

// openJournal reads the journal in a folder into an empty corpus, or creates the journal.
func openJournal[C, E any](folder, build string, c *Corpus[C, E]) (*journal, error) {
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return nil, err
	}
	unlock, err := filelock.TryLock(filepath.Join(folder, "lock"))
	if errors.Is(err, filelock.ErrHeld) {
		return nil, fmt.Errorf("another search is using %s; wait for it or choose another folder", folder)
	} else if err != nil {
		return nil, err
	}
	j := &journal{unlock: unlock}
	path := filepath.Join(folder, JournalFile)
	err = recoverJournal(path, build, c)
	if err == nil {
		j.file, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	}
	if err != nil {
		unlock()
		return nil, err
	}
	return j, nil
}

// recoverJournal reads the journal at path into c. It removes a partial last line, or starts a new journal if there is
// none for this build.
func recoverJournal[C, E any](path, build string, c *Corpus[C, E]) error {
	file, err := text.Open(path, maxJournalBytes)
	if err == nil {
		defer file.Close()
		read, whole, err := readJournal(file, build, c)
		if err != nil {
			return fmt.Errorf("%s: %w (remove the file to start over)", path, err)
		}
		if read == c {
			return os.Truncate(path, whole)
		}
		c.Inherited = read.legacy()
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return startJournal(path, build, c.Inherited)
}

// Merge moves the cases of the corpus in the folder from, if there is one, to the corpus in the folder to. The next
// search there runs the cases of both first.
func Merge[C, E any](domain Domain[C, E], to, from string) error {
	if _, err := os.Stat(filepath.Join(from, JournalFile)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	const noBuild = "merged"
	var cases []C
	for _, folder := range []string{to, from} {
		s := New(domain)
		if err := s.Open(folder, noBuild); err != nil {
			return err
		}
		defer s.Close()
		cases = append(cases, s.Inherited...)
	}
	if err := startJournal(filepath.Join(to, JournalFile), noBuild, cases); err != nil {
		return err
	}
	return os.Remove(filepath.Join(from, JournalFile))
}

// startJournal replaces the journal at path by one without rounds.
func startJournal[C any](path, build string, inherited []C) error {
	line, err := json.Marshal(header[C]{journalFormat, build, inherited})
	if err != nil {
		return err
	}
	return renameio.WriteFile(path, append(line, '\n'), 0o666)
}

// readJournal reads a journal into own if it is of this build, and otherwise into a new corpus. It returns that corpus
// and the length of the complete lines in bytes. A search that was killed may leave a partial line after them.
func readJournal[C, E any](r io.Reader, build string, own *Corpus[C, E]) (c *Corpus[C, E], whole int64, err error) {
	lines := bufio.NewReaderSize(r, 1<<20)
	for number := 1; ; number++ {
		line, err := readLine(lines)
		switch {
		case err == io.EOF && c != nil:
			return c, whole, nil
		case err == io.EOF:
			err = errors.New("the header is missing")
		case err == nil && c == nil:
			var h header[C]
			if h, err = own.decodeHeader(line); h.Build == build {
				c = own
			} else {
				c = newCorpus(own.domain)
			}
			c.Inherited = h.Inherited
		case err == nil:
			var entries []E
			entries, err = c.Decode(line)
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
		parts, size = append(parts, bytes.Clone(part)), size+len(part)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return bytes.Join(parts, nil), err
		}
	}
	return nil, fmt.Errorf("the line is too long; the limit is %d MiB", maxLineBytes>>20)
}

func (c *Corpus[C, E]) decodeHeader(line []byte) (h header[C], err error) {
	if err = json.Unmarshal(line, &h); err == nil && h.Format != journalFormat {
		err = fmt.Errorf("unsupported format %d; this build reads format %d", h.Format, journalFormat)
	}
	for i := 0; err == nil && i < len(h.Inherited); i++ {
		err = c.domain.CheckCase(h.Inherited[i])
	}
	return h, err
}

// Decode returns the entries of a JSON array, after checking them.
func (c *Corpus[C, E]) Decode(line []byte) ([]E, error) {
	var entries []E
	if err := json.Unmarshal(line, &entries); err != nil {
		return nil, err
	}
	for _, e := range entries {
		if err := c.domain.CheckEntry(e); err != nil {
			return nil, err
		}
	}
	return entries, nil
}

func (j *journal) write(entries any) error { return json.NewEncoder(j.file).Encode(entries) }
