package rerun

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/google/renameio/v2"

	"muster/model/run"
	"muster/model/text"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/trace"
)

// The versions of a record's file. Write makes the first, and Save makes either.
const (
	plainFormat  = 1
	packedFormat = 2
)

// Record is what a run leaves so that it can be repeated on an edited program.
type Record struct {
	Format int `json:"format"`
	// Programs holds the hashes of the programs that ran. Names is how a Go test has named them.
	Programs []string `json:"programs"`
	Names    []string `json:"names,omitempty"`
	// Step and Sums are the run's trace.Fingerprint, with four bytes for each sum.
	Step time.Duration `json:"step_ns"`
	Sums []byte        `json:"sums"`
	// Anchors has the lines of the run's delays and faults.
	Anchors Anchors `json:"anchors,omitempty"`
	// Delays are those of the run. A run folder has them in a file of their own.
	Delays sim.Recorded `json:"delays"`
	// Followed is set if the run was itself a repetition, and took its delays from an earlier one.
	Followed *sim.Recorded `json:"followed,omitempty"`
	// Complete is set in a partial record only. It is the hash of the complete one; see Save.
	Complete []byte `json:"complete,omitempty"`
}

// SetDelays sets those of the run.
func (r *Record) SetDelays(delays []run.Delay) {
	for _, d := range delays {
		r.Delays.Machines = add(r.Delays.Machines, d.Machine,
			sim.RecordedDelay{At: d.T, For: d.For, File: d.File, Line: d.Line, Visit: d.Visit})
	}
}

func add(to map[string][]sim.RecordedDelay, machine string, d sim.RecordedDelay) map[string][]sim.RecordedDelay {
	if to == nil {
		to = map[string][]sim.RecordedDelay{}
	}
	to[machine] = append(to[machine], d)
	return to
}

// Run describes a run that has ended.
type Run struct {
	Programs    []guest.Program
	Lasted      time.Duration
	Fingerprint trace.Fingerprint
	// Sites holds those of its delays and faults.
	Sites    []string
	Followed *sim.Recorded
}

// Record returns the run's record, without its delays.
func (r Run) Record(ctx context.Context) Record {
	record := Record{
		Format: plainFormat, Programs: hashesOf(r.Programs),
		Anchors: AnchorsOf(ctx, r.Programs, r.Sites), Delays: sim.Recorded{Until: r.Lasted}, Followed: r.Followed,
	}
	record.setFingerprint(r.Fingerprint)
	return record
}

func (r *Record) setFingerprint(f trace.Fingerprint) {
	r.Step, r.Sums = f.Step, nil
	for _, sum := range f.Sums {
		r.Sums = binary.LittleEndian.AppendUint32(r.Sums, sum)
	}
}

func hashesOf(programs []guest.Program) (hashes []string) {
	for _, p := range programs {
		hashes = append(hashes, p.SHA256)
	}
	slices.Sort(hashes)
	return slices.Compact(hashes)
}

// Fingerprint returns that of the recorded run.
func (r Record) Fingerprint() trace.Fingerprint {
	f := trace.Fingerprint{Step: r.Step}
	for sum := range slices.Chunk(r.Sums, 4) {
		f.Sums = append(f.Sums, binary.LittleEndian.Uint32(sum))
	}
	return f
}

// Write writes the record to a file.
func (r Record) Write(file string) error { return renameio.WriteFile(file, r.encode(), 0o666) }

func (r Record) encode() []byte {
	encoded, _ := json.Marshal(r) // it has no floating-point numbers
	return append(encoded, '\n')
}

// The limits of a record's file.
const (
	maxBytes = 256 << 20
	maxSums  = 1 << 16
)

// Read reads what Write or Save wrote. It returns nil if there is no such file.
func Read(file string) (*Record, error) {
	encoded, err := text.ReadAtMost(file, maxBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var r Record
	if err == nil {
		r, err = decode(encoded)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w; without that file, the run repeats by its seed alone", file, err)
	}
	return new(r.completed()), nil
}

func decode(encoded []byte) (Record, error) {
	if len(bytes.TrimSpace(encoded)) == 0 {
		return Record{}, errors.New("the file is empty")
	}
	r, err := decodePlain(encoded)
	if r.Format != packedFormat {
		return r, err
	}
	var file packedFile
	if err := json.Unmarshal(encoded, &file); err != nil {
		return Record{}, err
	}
	return unpack(file.Packed)
}

func decodePlain(encoded []byte) (r Record, err error) {
	switch err = json.Unmarshal(encoded, &r); {
	case r.Format > plainFormat || err == nil && r.Format < 1:
		return r, fmt.Errorf("unsupported format %d; this build reads formats 1 to %d", r.Format, packedFormat)
	case err != nil:
		return r, err
	case r.Step%time.Millisecond != 0 || bits.OnesCount64(uint64(r.Step/time.Millisecond)) != 1:
		return r, fmt.Errorf("step_ns must be a power of two of milliseconds, got %d", r.Step)
	case len(r.Sums) == 0 || len(r.Sums)%4 != 0 || len(r.Sums) > 4*maxSums:
		return r, fmt.Errorf("sums must hold 1 to %d sums of four bytes, got %d bytes", maxSums, len(r.Sums))
	case r.Step > math.MaxInt64/4/time.Duration(len(r.Sums)/4):
		return r, fmt.Errorf("step_ns is too long for that many sums, got %d", r.Step)
	}
	return r, nil
}

// ReadFolder returns the record of a run folder with its delays, or nil if the folder has none.
func ReadFolder(folder run.Folder) (*Record, error) {
	r, err := Read(folder.Path(run.RerunFile))
	if r == nil {
		return nil, err
	}
	delays, err := folder.Delays()
	r.SetDelays(delays)
	return r, err
}

// Followed returns the Record.Followed of a run folder. The same programs repeat the run only with it.
func Followed(folder run.Folder) (*sim.Recorded, error) {
	r, err := Read(folder.Path(run.RerunFile))
	if r == nil {
		return nil, err
	}
	return r.Followed, nil
}

// Plan says how to repeat a run.
type Plan struct {
	// Edited is true if a program differs from the recorded ones.
	Edited bool
	// Follow is nil if the seed draws the delays.
	Follow *sim.Recorded
	moves  Moves
}

// Plan returns how to repeat the run with the present programs. r may be nil.
func (r *Record) Plan(ctx context.Context, programs []guest.Program) Plan {
	if r == nil {
		return Plan{}
	}
	edited := func(p guest.Program) bool { return !slices.Contains(r.Programs, p.SHA256) }
	if !slices.ContainsFunc(programs, edited) {
		return Plan{Follow: r.Followed}
	}
	plan := Plan{Edited: true, moves: r.Anchors.Find(ctx, programs)}
	if r.Partial() {
		return plan
	}
	plan.Follow = &sim.Recorded{Until: r.Delays.Until, Drawn: r.Delays.Drawn}
	for machine, delays := range r.Delays.Machines {
		for _, d := range delays {
			now := plan.moves.Of(sim.Frame{File: d.File, Line: d.Line})
			d.File, d.Line = now.File, now.Line
			plan.Follow.Machines = add(plan.Follow.Machines, machine, d)
		}
	}
	return plan
}

// Aim updates the lines that a fault names. It returns a sentence for each that has moved or is gone.
func (p Plan) Aim(fault *scenarios.Fault) (notes []string) {
	sites := fault.Sites()
	for i, site := range sites {
		switch now, exists := p.moves.Site(site); {
		case !exists:
			notes = append(notes, Gone(site))
		case now != site:
			notes, sites[i] = append(notes, fmt.Sprintf("%s is now %s", site, now)), now
			fault.Site = strings.Join(sites, ",")
		}
	}
	return notes
}

// Gone returns the sentence for a site whose line was not found.
func Gone(site string) string {
	return fmt.Sprintf("the line that was %s is gone, so a pass does not show a fix; search again", site)
}

// Compare returns whether a later run is the same as the recorded one, and a sentence that says so or when it first
// differed.
func (r Record) Compare(later trace.Fingerprint) (sentence string, same bool) {
	from, to, differs := r.Fingerprint().Differs(later)
	switch {
	case !differs:
		return "the run stayed the same: its messages, disk writes and faults are identical", true
	case from == 0:
		sentence = fmt.Sprintf("the run differs from its start, within the first %v", to)
	default:
		sentence = fmt.Sprintf("the run stayed the same until %v, and differs within the next %v", from, to-from)
	}
	if r.Partial() {
		sentence += "; its recorded delays were too large to commit and are not in this computer's cache, " +
			"so the seed chose the delays, and a pass does not show a fix; search again"
	}
	return sentence, false
}
