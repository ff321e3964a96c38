package main

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// A disk that is full ends a batch with one message, and the same batch then goes on with what is missing.
func TestAFullDiskStopsABatchThatThenGoesOn(t *testing.T) {
	out := t.TempDir()
	var jobs []scenarios.Job
	for seed := range uint64(6) {
		jobs = append(jobs, scenarios.Job{
			Scenario: scenarios.Catalog()[0], Seed: seed, Folder: run.Folder(filepath.Join(out, fmt.Sprint(seed))),
		})
	}
	made, full := 0, 3
	newBatch := func() *batch {
		return &batch{
			parallel: 1,
			newStage: func(trace.Level) scenarios.Stage {
				if made++; made == full {
					return &quietStage{stops: &fs.PathError{Op: "write", Path: "history.jsonl", Err: syscall.ENOSPC}}
				}
				return &quietStage{}
			},
			keeps: func(_ context.Context, j scenarios.Job) bool {
				r, err := j.Folder.ReadRun()
				return err == nil && r.Interrupted == ""
			},
		}
	}
	report := func() (string, error) {
		command := newRoot()
		var said bytes.Buffer
		command.SetOut(&said)
		command.SetErr(&said)
		command.SetContext(t.Context())
		err := newBatch().report(command, out, jobs)
		return said.String(), err
	}
	_, err := report()
	require.EqualError(t, err,
		"the disk is full: 2 of 6 runs finished; make room, "+
			"and the same command goes on with the rest (write history.jsonl: no space left on device)")
	require.Equal(t, full, made, "nothing was begun after that")

	// So little room that a run could not even say who it was.
	require.NoError(t, os.RemoveAll(jobs[2].Folder.Path(run.RunFile)))
	said, err := report()
	require.NotContains(t, fmt.Sprint(err), "full")
	require.Contains(t, said, "2 of 6 runs were finished already, by this build: kept (--again repeats them)")
	require.Equal(t, full+4, made, "the finished ones were not made again")
	require.Contains(t, said, "\n6 runs, ", "the table has all of them")
}
