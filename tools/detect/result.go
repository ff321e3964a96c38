package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"muster/model/run"
)

// resultFile is in the folder of a change whose last search has ended without an error.
const resultFile = "result.json"

// result is the outcome of one search.
type result struct {
	Inputs inputs
	// Failure names what failed, and Runs is the number of that run. They are zero if the change was not found.
	Failure string
	Runs    int
	// Dismissed counts the failures that the control rejected.
	Dismissed int
	// CPU includes loading the programs and saving failures, but neither the builds nor the runs of runControls. On a
	// busy machine, it also includes a part of the control that muster explore itself runs, as it does with --node.
	CPU time.Duration
}

// inputs are what a result depends on, besides the change.
type inputs struct {
	// Muster is the hash of the measured program, whose sources need not be committed.
	Commit, Muster string
	Seed           uint64
	Limit          time.Duration
}

func (d *detector) inputs(c change, seed uint64) inputs {
	return inputs{Commit: c.commit, Muster: d.musterHash, Seed: seed, Limit: d.limit}
}

func (d *detector) store(c change, r result) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return run.Folder(d.folder(c)).WriteFile(resultFile, text)
}

// stored returns the result of the last search for a change, or the zero result if none can be read.
func (d *detector) stored(c change) (r result) {
	text, err := os.ReadFile(filepath.Join(d.folder(c), resultFile))
	if err != nil || json.Unmarshal(text, &r) != nil {
		return result{}
	}
	return r
}
