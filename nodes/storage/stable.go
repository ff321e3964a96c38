package storage

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"strconv"
	"sync"

	"muster/nodes/defect"
)

// Stable is a raft.StableStore. It keeps the term and the vote in one small file.
//
// The file is a line with the checksum of what follows, and a JSON object of base64 values.
type Stable struct {
	path   string
	logger *slog.Logger

	mu     sync.Mutex
	values map[string][]byte
}

// castagnoli is the polynomial that storage hardware and most log formats use.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// errNoValue has the text by which hashicorp/raft distinguishes a missing value from a failure.
var errNoValue = errors.New("not found")

// OpenStable reads the file; one that does not exist holds no values yet.
func OpenStable(path string, logger *slog.Logger) (*Stable, error) {
	s := &Stable{path: path, logger: logger, values: map[string][]byte{}}
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read raft's stable values: %w", err)
	}
	checksum, content, found := bytes.Cut(text, []byte("\n"))
	if want := fmt.Sprintf("%08x", crc32.Checksum(content, castagnoli)); !found || string(checksum) != want {
		return nil, fmt.Errorf("%s is damaged: its first line should be %s, the checksum of the rest; %s",
			path, want, wayOut)
	}
	if err := json.Unmarshal(content, &s.values); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

// LostVote makes a node forget its vote, so that it may vote twice in a term.
const LostVote defect.Name = "storage/lostVote"

// Set stores a value durably. It retries disk errors, because Raft panics if it cannot store its term.
func (s *Stable) Set(key, value []byte) error {
	if string(key) == "LastVoteCand" && defect.On(LostVote) { // raft's name for it
		return nil
	}
	return insist(s.logger, "store raft's "+string(key), func() error { return s.set(key, value) })
}

func (s *Stable) set(key, value []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	values := maps.Clone(s.values)
	values[string(key)] = bytes.Clone(value)
	content, err := json.Marshal(values)
	if err != nil {
		return err
	}
	text := fmt.Appendf(nil, "%08x\n%s", crc32.Checksum(content, castagnoli), content)
	if err := replaceFile(s.path, text); err != nil {
		return fmt.Errorf("store raft's %s: %w", key, err)
	}
	s.values = values
	return nil
}

// Get returns a value, or an error that reads "not found".
func (s *Stable) Get(key []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	value, ok := s.values[string(key)]
	if !ok {
		return nil, errNoValue
	}
	return bytes.Clone(value), nil
}

// SetUint64 stores a number durably.
func (s *Stable) SetUint64(key []byte, value uint64) error {
	return s.Set(key, strconv.AppendUint(nil, value, 10))
}

// GetUint64 returns a number, or an error that reads "not found".
func (s *Stable) GetUint64(key []byte) (uint64, error) {
	text, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(string(text), 10, 64)
}

// getJSON decodes a value. It leaves into unchanged if there is none.
func (s *Stable) getJSON(key string, into any) error {
	text, err := s.Get([]byte(key))
	if errors.Is(err, errNoValue) {
		return nil
	}
	if err := json.Unmarshal(text, into); err != nil {
		return fmt.Errorf("%s: %s: %w", s.path, key, err)
	}
	return nil
}

// setJSON encodes a value and stores it durably.
func (s *Stable) setJSON(key string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return s.Set([]byte(key), text)
}
