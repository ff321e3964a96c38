package storage

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// snapshotsRetained is how many snapshots are kept: one more than is needed, in case the newest turns out to be
// damaged.
const snapshotsRetained = 2

// wayOut is the advice for a damaged folder. An empty folder is safe only because package consensus removes the member
// and adds it again.
const wayOut = "restore the whole data folder from a copy of its last state; without a copy, start this node with an " +
	"empty folder while a majority of the other members is running, and they will remove it and add it again"

// Store is an open data folder.
type Store struct {
	Log       *Log
	Stable    *Stable
	Snapshots raft.SnapshotStore
	lock      *os.File
}

// Open opens or creates the data folder and checks its consistency. It fails if another process has it open.
func Open(folder string, logger *slog.Logger, raftLogger hclog.Logger) (*Store, error) {
	return OpenWith(folder, 0, logger, raftLogger)
}

// OpenWith is like Open for a log that begins another file after a number of bytes. 0 means 1 MiB.
func OpenWith(folder string, segmentBytes int, logger *slog.Logger, raftLogger hclog.Logger) (*Store, error) {
	if err := makeFolder(folder); err != nil {
		return nil, fmt.Errorf("create the data folder: %w", err)
	}
	lock, err := lockFile(filepath.Join(folder, "lock"))
	if err != nil {
		return nil, fmt.Errorf("data folder %s: %w", folder, err)
	}
	store := &Store{lock: lock}
	if err := store.open(folder, cmp.Or(segmentBytes, segmentSize), logger, raftLogger); err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return store, nil
}

func (s *Store) open(folder string, segmentBytes int, logger *slog.Logger, raftLogger hclog.Logger) (err error) {
	if s.Stable, err = OpenStable(filepath.Join(folder, "stable"), logger); err != nil {
		return err
	}
	if s.Log, err = openSegments(filepath.Join(folder, "log"), segmentBytes, logger); err != nil {
		return err
	}
	if err := s.Stable.getJSON(resetKey, &s.Log.reset); err != nil {
		return err
	}
	if s.Snapshots, err = openSnapshots(folder, &s.Log.reset, raftLogger); err != nil {
		return err
	}
	if err := syncFolder(folder); err != nil {
		return err
	}
	return s.checkGap(folder)
}

// checkGap checks that the log continues where the newest usable snapshot ends; Raft would panic otherwise. It clears a
// log that ends before the snapshot or contradicts it, as after a crash during a snapshot's installation.
func (s *Store) checkGap(folder string) error {
	first, err := s.Log.FirstIndex()
	if err != nil {
		return err
	}
	newest, damage, err := newestUsable(s.Snapshots)
	if err != nil {
		return fmt.Errorf("snapshots in %s: %w", folder, err)
	}
	covered := newest.Index
	if first > covered+1 {
		err := fmt.Errorf("data folder %s: the log begins with entry %d, but the snapshots reach only to entry %d; "+
			"the snapshot taken before the log was compacted is missing; %s", folder, first, covered, wayOut)
		return errors.Join(err, damage)
	}
	last, err := s.Log.LastIndex()
	if err != nil || covered == 0 || first > covered {
		return err
	}
	if last >= covered {
		var entry raft.Log
		if err := s.Log.GetLog(covered, &entry); err != nil || entry.Term == newest.Term {
			return err
		}
		s.Log.logger.Warn("cleared a log that contradicts the leader's snapshot", "first", first, "last", last)
	}
	assert.Reachable("a log that does not continue the snapshot is cleared", nil)
	return s.Log.DeleteRange(first, max(last, covered))
}

// Close closes the log and lets another process open the folder. The caller stops raft first.
func (s *Store) Close() error {
	var err error
	if s.Log != nil {
		err = s.Log.Close()
	}
	return errors.Join(err, s.lock.Close())
}
