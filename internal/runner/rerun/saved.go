package rerun

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/renameio/v2"

	"muster/model/cache"
	"muster/sim"
)

// Users commit the record of a Go test, so its size is limited. But preemption can cause 300 delays a second,
// and their times are random, so no encoding bounds them. Save writes the first of these that fits:
//
//  1. the record as Write writes it,
//  2. the record without the delays that the seed is sure to draw again, compressed,
//  3. a partial record without the delays, compressed,
//  4. a partial record that has only the fingerprint, compressed.
//
// A partial record names the complete one by its hash, and Read finds that in the user's cache.

// packedFile is a file of packedFormat. Packed holds a record of plainFormat.
type packedFile struct {
	Format int    `json:"format"`
	Packed []byte `json:"packed"`
}

// savedSums limits the fingerprint of a saved record.
const savedSums = 512

// Save writes the record to a file of at most limit bytes, which must be 4 kB or more. faults holds the sites of the
// run's faults, and fixed the machines whose programs cannot be edited. Save returns a sentence if the file has only a
// part of the record.
func (r Record) Save(file string, limit int, faults, fixed []string) (note string, _ error) {
	r.setFingerprint(r.Fingerprint().AtMost(savedSums))
	encoded := r.encode()
	if len(encoded) <= limit {
		return "", renameio.WriteFile(file, encoded, 0o666)
	}
	r.leaveToSeed(fixed)
	complete := Pack(r.encode())
	if encoded = wrap(complete); len(encoded) <= limit {
		return "", renameio.WriteFile(file, encoded, 0o666)
	}
	hash := sha256.Sum256(complete)
	note = "the run's record is too large to commit in full, so only this computer's cache has its delays"
	if err := keep(hash[:], complete); err != nil {
		note = fmt.Sprintf("the run's record is too large to commit in full, and its delays were not cached: %v", err)
	}
	r.Complete, r.Delays, r.Followed, r.Anchors = hash[:], sim.Recorded{}, nil, r.Anchors.only(faults)
	if encoded = wrap(Pack(r.encode())); len(encoded) > limit {
		r.Programs, r.Names, r.Anchors = nil, nil, nil
		encoded = wrap(Pack(r.encode()))
	}
	return note, renameio.WriteFile(file, encoded, 0o666)
}

// leaveToSeed removes the delays of machines whose programs cannot be edited. For as long as a run stays the same, the
// seed draws those delays again, unless the recorded run did not draw them either.
func (r *Record) leaveToSeed(fixed []string) {
	r.Delays.Machines = maps.Clone(r.Delays.Machines)
	for _, machine := range fixed {
		if r.Followed == nil || slices.Contains(r.Followed.Drawn, machine) {
			delete(r.Delays.Machines, machine)
			r.Delays.Drawn = append(r.Delays.Drawn, machine)
		}
	}
}

// wrap returns the file for a compressed record.
func wrap(compressed []byte) []byte {
	encoded, _ := json.Marshal(packedFile{packedFormat, compressed})
	return append(encoded, '\n')
}

// only returns the anchors of the lines that sites name.
func (anchors Anchors) only(sites []string) Anchors {
	anchors = maps.Clone(anchors)
	maps.DeleteFunc(anchors, func(site string, _ Anchor) bool {
		line, _ := lineOf(site)
		return !slices.ContainsFunc(sites, func(site string) bool {
			_, isLine := lineOf(site)
			return isLine && line.Matches(site)
		})
	})
	return anchors
}

// cachedFile returns where the complete record with a hash is kept.
func cachedFile(hash []byte) (string, error) {
	return cache.Path("records", fmt.Sprintf("%x.json.gz", hash))
}

// keep stores a compressed record in the user's cache.
func keep(hash, compressed []byte) error {
	file, err := cachedFile(hash)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		return err
	}
	return renameio.WriteFile(file, compressed, 0o666)
}

// completed returns the complete record for a partial one. It returns r if the cache lacks that or it is damaged.
func (r Record) completed() Record {
	file, err := cachedFile(r.Complete)
	if !r.Partial() || err != nil {
		return r
	}
	compressed, _ := os.ReadFile(file)
	if complete, err := unpack(compressed); err == nil {
		return complete
	}
	return r
}

// unpack decodes a compressed record.
func unpack(compressed []byte) (Record, error) {
	encoded, err := Unpack(compressed)
	if err != nil {
		return Record{}, err
	}
	return decodePlain(encoded)
}

// Partial reports whether the record lacks the delays of its run. The seed then draws them.
func (r Record) Partial() bool { return len(r.Complete) > 0 }
