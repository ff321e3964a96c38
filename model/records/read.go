// Package records reads histories several times as fast as package model, with the same results and errors. It is a
// package of its own because simulated programs link package model, and any change to them changes every seed's run.
package records

import (
	"bytes"
	"errors"
	"io"
	"os"
	"slices"

	"muster/model"
	"muster/model/run"
	"muster/model/text"
)

// Read is like [run.Folder.ReadHistory]. After the first 20,000 listed instances, instances may share their Metadata.
func Read(folder run.Folder) (model.History, error) { return read(folder, longHistory) }

// ReadShared is like Read, but all equal instances share their Metadata, and a list that repeats the last one of its
// service shares that one's memory. That is faster to read and to judge.
func ReadShared(folder run.Folder) (model.History, error) { return read(folder, 0) }

// read reads a history, whose instances share their Metadata after shareFrom listed ones. If that is 0, records share
// their lists too.
func read(folder run.Folder, shareFrom int) (model.History, error) {
	if h, err := readIntact(folder, shareFrom); err == nil {
		return h, nil
	}
	return folder.ReadHistory() // it words the error, or drops a truncated line
}

// longHistory is the number of listed instances from which a history is worth compacting. In a long run, most of the
// memory would go to copies of metadata that has not changed.
const longHistory = 20_000

// expectedRecords returns how many records a history should have, so that they need not be copied while it is read.
// The size of the file limits the result, so that a damaged run.json cannot exhaust the memory.
func expectedRecords(folder run.Folder) int {
	const shortestRecord = 40 // bytes
	r, _ := folder.ReadRun()  // a history may stand alone
	info, err := os.Stat(folder.Path(folder.HistoryName()))
	if err != nil {
		return 0
	}
	return max(0, min(r.HistoryRecords, int(info.Size()/shortestRecord)))
}

// readIntact reads a history, and fails on any damage.
func readIntact(folder run.Folder, shareFrom int) (model.History, error) {
	file, err := folder.OpenHistory()
	if err != nil {
		return model.History{}, err
	}
	defer file.Close()
	lines := text.NewLines(file)
	header, _, _, err := lines.Next()
	if err != nil {
		return model.History{}, err
	}
	h, err := model.ReadHistory(bytes.NewReader(header))
	if err != nil {
		return h, err
	}
	p, listed := parser{texts: map[string]string{}, services: map[string]model.Service{}}, 0
	if shareFrom == 0 {
		p.lastLists = map[model.Service]*parsedList{}
	}
	h.Records = slices.Grow(h.Records, expectedRecords(folder))
	for {
		line, _, _, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return h, nil
		}
		if err != nil {
			return h, err
		}
		record, err := p.parse(line)
		if err != nil {
			return h, err
		}
		if listed += len(record.Instances); listed >= shareFrom && p.known == nil {
			p.known = map[string]model.Instance{}
		}
		h.Records = append(h.Records, record)
	}
}
