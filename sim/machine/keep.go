package machine

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"muster/sim/plain"
)

// kept is a frozen process without its memory, as Write writes it.
type kept struct {
	limit  uint64
	size   uint64 // of the memory
	tables tables
}

// maxKept limits the encoded tables of a process, which normally take a few kilobytes.
const maxKept = 256 << 20

// Write serializes the tables and the pages that differ from the program's initial memory.
func (f *Frozen) Write(w *bufio.Writer) error {
	head, err := new(plain.Codec).Append(nil, &kept{f.limit, f.memory.size, f.tables})
	if err != nil {
		return fmt.Errorf("writing a process: %w", err)
	}
	writeUnsigned(w, uint64(len(head)))
	w.Write(head)
	last := uint64(0)
	for _, p := range f.memory.pages {
		writeUnsigned(w, (p.at-last)/imagePage)
		writeUnsigned(w, 1)
		w.Write(p.content[:])
		last = p.at + imagePage
	}
	writeUnsigned(w, 0)
	writeUnsigned(w, 0)
	return w.Flush() // also reports earlier write errors
}

func writeUnsigned(w *bufio.Writer, n uint64) {
	var b [binary.MaxVarintLen64]byte
	w.Write(b[:binary.PutUvarint(b[:], n)])
}

// ReadFrozen reads what Frozen.Write wrote. code must be the same program.
func ReadFrozen(r *bufio.Reader, code *Code) (*Frozen, error) {
	f, err := readFrozen(r, code)
	if err != nil {
		return nil, fmt.Errorf("reading a process: %w", err)
	}
	return f, nil
}

var errDamaged = errors.New("the data is damaged")

func readFrozen(r *bufio.Reader, code *Code) (*Frozen, error) {
	length, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, err
	}
	if length > maxKept {
		return nil, errDamaged
	}
	head, err := io.ReadAll(io.LimitReader(r, int64(length)))
	if err != nil {
		return nil, err
	}
	var k kept
	if _, err := new(plain.Codec).Read(head, &k); err != nil {
		return nil, err
	}
	if k.size%pageSize != 0 || k.size > k.limit || k.limit > maxMemory || k.size < code.initial.size() {
		return nil, errDamaged
	}
	memory := &image{size: k.size}
	for at := uint64(0); ; {
		skipped, err := binary.ReadUvarint(r)
		if err != nil {
			return nil, err
		}
		pages, err := binary.ReadUvarint(r)
		if err != nil {
			return nil, err
		}
		if pages == 0 {
			break
		}
		left := (k.size - at) / imagePage
		if skipped > left || pages > left-skipped {
			return nil, errDamaged
		}
		for at += skipped * imagePage; pages > 0; pages-- {
			p := page{at, new([imagePage]byte)}
			if _, err := io.ReadFull(r, p.content[:]); err != nil {
				return nil, err
			}
			memory.pages = append(memory.pages, p)
			at += imagePage
		}
	}
	return &Frozen{code: code, limit: k.limit, memory: memory, tables: k.tables}, nil
}
