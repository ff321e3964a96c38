package storage

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// snapshots extends Raft's file store. It removes interrupted snapshots and syncs a snapshot's directory entries.
type snapshots struct {
	*raft.FileSnapshotStore
	path  string
	reset *reset
}

func openSnapshots(folder string, last *reset, logger hclog.Logger) (raft.SnapshotStore, error) {
	path := filepath.Join(folder, "snapshots") // the name that raft's store uses
	if err := removeUnfinished(path); err != nil {
		return nil, err
	}
	files, err := raft.NewFileSnapshotStoreWithLogger(folder, snapshotsRetained, logger)
	if err != nil {
		return nil, fmt.Errorf("open the snapshots in %s: %w", path, err)
	}
	// A killed process may have left a snapshot whose name is not durable. The log is about to be cut to match it.
	if err := syncFolder(path); err != nil {
		return nil, err
	}
	return &snapshots{files, path, last}, nil
}

// removeUnfinished removes what interrupted snapshots left behind.
func removeUnfinished(path string) error {
	unfinished, err := fs.Glob(os.DirFS(path), "*.tmp") // path itself is not a pattern
	if err != nil {
		return err
	}
	for _, name := range unfinished {
		if err := os.RemoveAll(filepath.Join(path, name)); err != nil {
			return fmt.Errorf("remove an unfinished snapshot: %w", err)
		}
	}
	return nil
}

// Create begins a snapshot.
func (s *snapshots) Create(
	version raft.SnapshotVersion, index, term uint64,
	configuration raft.Configuration, configurationIndex uint64, transport raft.Transport,
) (raft.SnapshotSink, error) {
	sink, err := s.FileSnapshotStore.Create(version, index, term, configuration, configurationIndex, transport)
	if err != nil {
		return nil, err
	}
	if err := syncFolder(filepath.Join(s.path, sink.ID()+".tmp")); err != nil {
		return nil, errors.Join(err, sink.Cancel())
	}
	return sink, nil
}

// List describes the snapshots, the newest first.
func (s *snapshots) List() ([]*raft.SnapshotMeta, error) {
	list, err := s.FileSnapshotStore.List()
	for _, meta := range list {
		s.resetMembers(meta)
	}
	return list, err
}

// Open describes a snapshot and opens its content.
func (s *snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, content, err := s.FileSnapshotStore.Open(id)
	if err == nil {
		s.resetMembers(meta)
	}
	return meta, content, err
}

func (s *snapshots) resetMembers(meta *raft.SnapshotMeta) {
	if s.reset.covers(meta.Index, meta.Term) {
		meta.Configuration = s.reset.Members.Clone()
	}
}

// newestUsable returns the newest intact snapshot, with index 0 if there is none, and the damage found in newer ones.
func newestUsable(store raft.SnapshotStore) (newest raft.SnapshotMeta, damage, err error) {
	list, err := store.List()
	if err != nil {
		return newest, nil, err
	}
	for _, meta := range list {
		_, content, err := store.Open(meta.ID) // compares the checksum
		if err != nil {
			damage = errors.Join(damage, fmt.Errorf("snapshot %s: %w", meta.ID, err))
			continue
		}
		return *meta, damage, content.Close()
	}
	return newest, damage, nil
}
