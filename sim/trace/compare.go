package trace

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"muster/model/words"
)

// Difference describes where two traces diverge.
type Difference struct {
	// CommandsOnly is true if the written records differ only in programs' arguments; see CompareBehaviour.
	CommandsOnly bool
	// Index is that of the first record that differs, among all records of its run.
	Index uint64
	At    time.Duration
	// Left and Right are what each side has there; nil for a side that has ended.
	Left, Right *Record
	// LeftIndex and RightIndex differ if one run had more records above the files' level.
	LeftIndex, RightIndex uint64
	// Before are the last records that both sides have, the newest last; LeftAfter and RightAfter follow on each side.
	Before, LeftAfter, RightAfter []Record
	// LeftHash and RightHash are set only if all written records match but the full hashes do not.
	LeftHash, RightHash string
}

// The number of context records around a difference.
const (
	recordsBefore = 5
	recordsAfter  = 3
)

// String returns a short description of the difference.
func (d *Difference) String() string {
	if d.Left == nil && d.Right == nil {
		return fmt.Sprintf(
			"the written records are identical, but the hashes over all records differ: %s and %s; compare full traces",
			d.LeftHash, d.RightHash)
	}
	return fmt.Sprintf("the traces diverge at record %d:\n  %s\n  %s", d.Index, d.Left, d.Right)
}

// Fields returns the names of the differing fields, or nil if a side has ended.
func (d *Difference) Fields() []string {
	if d.Left == nil || d.Right == nil {
		return nil
	}
	l, r := d.Left, d.Right
	var fields []string
	for _, field := range []struct {
		name    string
		differs bool
	}{
		{"time", l.At != r.At}, {"machine", l.Machine != r.Machine}, {"kind", l.Kind != r.Kind},
		{"peer", l.Peer != r.Peer},
		{"source", l.Source != r.Source}, {"destination", l.Destination != r.Destination},
		{"number", l.Number != r.Number},
		{"size", l.Size != r.Size}, {"content", l.Sum != r.Sum}, {"text", l.Text != r.Text},
	} {
		if field.differs {
			fields = append(fields, field.name)
		}
	}
	return fields
}

// String is like Line, but escapes newlines. r may be nil.
func (r *Record) String() string {
	if r == nil {
		return "(nothing: this run has ended)"
	}
	return words.OneLine(r.Line())
}

// side is one of two traces that are compared.
type side struct {
	name   string
	reader *Reader
	index  uint64
	record *Record // nil: it has ended
}

func (s *side) next() error {
	index, record, err := s.reader.Next()
	for err == nil && record.Kind == DiskLoss {
		index, record, err = s.reader.Next()
	}
	switch {
	case errors.Is(err, io.EOF):
		s.record = nil
		return nil
	case err != nil:
		return fmt.Errorf("%s: %w", s.name, err)
	}
	s.index, s.record = index, &record
	return nil
}

// rest reads the context after a difference. It ignores read errors.
func (s *side) rest() []Record {
	var records []Record
	for len(records) < recordsAfter && s.record != nil && s.next() == nil && s.record != nil {
		records = append(records, *s.record)
	}
	return records
}

// Compare reads two trace files and returns the first difference, or nil if there is none. Both must be of the same
// level.
func Compare(left, right io.Reader) (*Difference, error) { return compare(left, right, same) }

// CompareBehaviour is like Compare but ignores programs' arguments. If nothing else differs, the result has
// CommandsOnly set.
func CompareBehaviour(left, right io.Reader) (*Difference, error) {
	commands := false
	d, err := compare(left, right, func(a, b *Record) bool {
		if a.Kind == Boot && b.Kind == Boot && a.Text != b.Text {
			commands = true
			alike := *b
			alike.Text = a.Text
			return same(a, &alike)
		}
		return same(a, b)
	})
	if d != nil && d.Left == nil && d.Right == nil {
		d.CommandsOnly = commands
	}
	return d, err
}

func compare(left, right io.Reader, same func(a, b *Record) bool) (*Difference, error) {
	l, r := &side{name: "left"}, &side{name: "right"}
	var err error
	if l.reader, err = NewReader(left); err != nil {
		return nil, fmt.Errorf("left: %w", err)
	}
	if r.reader, err = NewReader(right); err != nil {
		return nil, fmt.Errorf("right: %w", err)
	}
	if l.reader.Level() != r.reader.Level() {
		return nil, fmt.Errorf("cannot compare traces of different levels, %s and %s: write both at level full",
			l.reader.Level(), r.reader.Level())
	}
	var before []Record
	for {
		if err := errors.Join(l.next(), r.next()); err != nil {
			return nil, err
		}
		if l.record == nil && r.record == nil {
			leftHash, _ := l.reader.Total()
			rightHash, _ := r.reader.Total()
			if leftHash != rightHash {
				return &Difference{LeftHash: leftHash, RightHash: rightHash, Before: before}, nil
			}
			return nil, nil
		}
		if l.record == nil || r.record == nil || l.index != r.index || !same(l.record, r.record) {
			return divergence(before, l, r), nil
		}
		if len(before) == recordsBefore {
			before = before[:copy(before, before[1:])]
		}
		before = append(before, *l.record)
	}
}

// divergence returns the Difference at the sides' current records.
func divergence(before []Record, l, r *side) *Difference {
	d := &Difference{Left: l.record, Right: r.record, LeftIndex: l.index, RightIndex: r.index, Before: before}
	switch {
	case l.record == nil:
		d.Index, d.At = r.index, r.record.At
	case r.record == nil:
		d.Index, d.At = l.index, l.record.At
	default:
		d.Index, d.At = min(l.index, r.index), min(l.record.At, r.record.At)
	}
	d.LeftAfter, d.RightAfter = l.rest(), r.rest()
	return d
}

// Explain describes the difference in detail, with the records before and after it. left and right name the runs.
func (d *Difference) Explain(left, right string) string {
	var s strings.Builder
	if len(d.Before) > 0 {
		s.WriteString("Both:\n")
		lines(&s, d.Before)
	}
	if d.Left == nil && d.Right == nil {
		fmt.Fprintf(&s,
			"All written records are identical, but the hashes over all records differ: %s and %s.\n",
			d.LeftHash, d.RightHash)
		return s.String()
	}
	fmt.Fprintf(&s, "Then, %v after the world began, they diverge at record %d.\n", d.At, d.Index)
	for _, each := range []struct {
		name   string
		record *Record
		other  *Record
		after  []Record
	}{{left, d.Left, d.Right, d.LeftAfter}, {right, d.Right, d.Left, d.RightAfter}} {
		fmt.Fprintf(&s, "%s:\n", each.name)
		if each.record == nil {
			s.WriteString("  has ended\n")
			continue
		}
		s.WriteString("  " + words.OneLine(each.record.LineWith(highlight(each.record, each.other))) + "\n")
		lines(&s, each.after)
	}
	if d.BeganEarlier() {
		fmt.Fprintf(&s, "These are record %d of %s and %d of %s, so something else happened before.\n",
			d.LeftIndex, left, d.RightIndex, right)
	} else if fields := d.Fields(); len(fields) > 0 {
		fmt.Fprintf(&s, "The two records differ in: %s.\n", strings.Join(fields, ", "))
	}
	return s.String()
}

// BeganEarlier reports whether the runs are known to diverge first in a record that was not written.
func (d *Difference) BeganEarlier() bool {
	if d.Left == nil || d.Right == nil {
		return d.Left == nil && d.Right == nil
	}
	return d.LeftIndex != d.RightIndex
}

func lines(s *strings.Builder, records []Record) {
	for _, r := range records {
		s.WriteString("  " + words.OneLine(r.LineWith(clipped(r.Describe()))) + "\n")
	}
}

// Line returns the record with time and machine, for a table.
func (r *Record) Line() string { return r.LineWith(r.Describe()) }

// LineWith is like Line, with another description.
func (r *Record) LineWith(what string) string {
	return fmt.Sprintf("%14.9fs  %-8s  %s", r.At.Seconds(), r.Machine, what)
}

// The most characters shown of a record, and the context around its differing part.
const (
	lettersShown  = 160
	lettersAround = 40
)

// highlight describes a record. In a long description it marks the part that differs from other with >> and <<.
func highlight(r, other *Record) string {
	text := []rune(r.Describe())
	if other == nil || len(text) <= lettersShown {
		return clipped(string(text))
	}
	than := []rune(other.Describe())
	begin, end := 0, 0
	for begin < min(len(text), len(than)) && text[begin] == than[begin] {
		begin++
	}
	for end < min(len(text), len(than))-begin && text[len(text)-1-end] == than[len(than)-1-end] {
		end++
	}
	if begin+end == 0 || string(text) == string(than) {
		return clipped(string(text))
	}
	before, after := text[:begin], text[len(text)-end:]
	var s strings.Builder
	if len(before) > lettersAround {
		s.WriteString("… ")
		before = before[len(before)-lettersAround:]
	}
	s.WriteString(string(before) + ">>" + clipped(string(text[begin:len(text)-end])) + "<<")
	if len(after) > lettersAround {
		s.WriteString(string(after[:lettersAround]) + " …")
	} else {
		s.WriteString(string(after))
	}
	return s.String()
}

// clipped returns the beginning of a long text.
func clipped(text string) string {
	letters := []rune(text)
	if len(letters) <= lettersShown {
		return text
	}
	return string(letters[:lettersShown]) + " …"
}

// same reports whether two records are equal in all fields that files store.
func same(a, b *Record) bool {
	return a.At == b.At && a.Kind == b.Kind && a.Machine == b.Machine && a.Peer == b.Peer && a.Source == b.Source &&
		a.Destination == b.Destination && a.Number == b.Number && a.Size == b.Size && a.Sum == b.Sum && a.Text == b.Text
}
