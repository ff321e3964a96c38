package main

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"muster/nodes/storage"
)

// folder drives package storage the way Raft does, without a cluster.
type folder struct{ *storage.Store }

func (f *folder) open() (err error) {
	f.Store, err = storage.Open("data", slog.New(slog.DiscardHandler), hclog.NewNullLogger())
	return err
}

func (f *folder) append(index, term uint64, size int) func() error {
	entry := &raft.Log{Index: index, Term: term, Data: bytes.Repeat([]byte{7}, size)}
	return func() error { return f.Log.StoreLog(entry) }
}

func (f *folder) snapshot(index uint64) func() error {
	return func() error {
		sink, err := f.Snapshots.Create(raft.SnapshotVersionMax, index, 1, raft.Configuration{}, 1, nil)
		if err != nil {
			return err
		}
		fmt.Fprint(sink, "state at ", index) // buffered: Close returns any error
		return sink.Close()
	}
}

// write performs every kind of operation. One that fails must succeed at the second attempt.
func (f *folder) write() error {
	for i, step := range []func() error{
		f.open,
		f.append(1, 1, 10),
		f.snapshot(10), // from the leader: it replaces the whole log
		func() error { return f.Log.DeleteRange(1, 1) },
		f.append(11, 1, 1<<20), // fills a segment
		f.append(12, 1, 5000),
		f.append(13, 1, 5000),
		func() error { return f.Stable.SetUint64([]byte("term"), 2) },
		func() error { return f.Log.DeleteRange(13, 13) },
		f.append(13, 2, 5000),
		func() error { return f.Log.GetLog(11, new(raft.Log)) },
		f.snapshot(11),
		func() error { return f.Log.DeleteRange(11, 11) },
		func() error { f.Close(); return nil },
		f.open,
		f.append(14, 2, 5000),
	} {
		if step() == nil {
			continue
		}
		time.Sleep(10 * time.Millisecond) // Raft names snapshots by the millisecond
		if err := step(); err != nil {
			return fmt.Errorf("step %d: %w", i, err)
		}
	}
	return nil
}

// read prints the term, the newest snapshot and the entries after it.
func (f *folder) read() error {
	if err := f.open(); err != nil {
		return err
	}
	fmt.Println(f.Stable.GetUint64([]byte("term")))
	snapshots, err := f.Snapshots.List()
	if err != nil {
		return err
	}
	_, content, err := f.Snapshots.Open(snapshots[0].ID)
	if err != nil {
		return err
	}
	state, err := io.ReadAll(content)
	fmt.Println(string(state))
	var entry raft.Log
	for index := snapshots[0].Index + 1; f.Log.GetLog(index, &entry) == nil; index++ {
		fmt.Printf("entry %d of term %d\n", entry.Index, entry.Term)
	}
	return err
}
