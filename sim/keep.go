package sim

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"muster/sim/machine"
	"muster/sim/plain"
	"muster/sim/trace"
)

// snapshotMark starts a serialized snapshot and holds its format version.
const snapshotMark = "muster snapshot 1\n"

// maxState limits the decoded state in bytes, excluding the programs' memory.
const maxState = 4 << 30

// Write serializes the snapshot for ReadSnapshot, which must run in the same build. It writes the world's state and
// each program's changed memory pages, compressed. Three registry nodes and their clients take about 10 MB.
func (s *Snapshot) Write(w io.Writer) error {
	s.mutex.RLock()
	defer s.mutex.RUnlock()
	if s.closed {
		return errors.New("write: the snapshot is closed")
	}
	if err := s.write(w); err != nil {
		return fmt.Errorf("writing a snapshot: %w", err)
	}
	return nil
}

func (s *Snapshot) write(w io.Writer) error {
	var programs []Program
	for _, m := range s.world.machines {
		programs = append(programs, m.program)
	}
	state, err := codec(programs).Append(nil, s.world)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(w, snapshotMark); err != nil {
		return err
	}
	compressor, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(compressor, 1<<20)
	out.Write(binary.AppendUvarint(nil, uint64(len(state))))
	out.Write(state)
	for _, m := range s.world.machines {
		frozen := s.frozen[m]
		if frozen == nil {
			out.WriteByte(0)
			continue
		}
		out.WriteByte(1)
		if err := frozen.Write(out); err != nil {
			return err
		}
	}
	return errors.Join(out.Flush(), compressor.Close())
}

// ReadSnapshot reads what Snapshot.Write wrote. It needs the same builds of all machines' programs, even for stopped
// machines.
func ReadSnapshot(r io.Reader, programs ...Program) (*Snapshot, error) {
	s, err := readSnapshot(r, programs)
	if err != nil {
		return nil, fmt.Errorf("reading a snapshot: %w", err)
	}
	return s, nil
}

func readSnapshot(r io.Reader, programs []Program) (*Snapshot, error) {
	mark := make([]byte, len(snapshotMark))
	if _, err := io.ReadFull(r, mark); err != nil || string(mark) != snapshotMark {
		return nil, fmt.Errorf("the file starts with %q, expected %q", mark, snapshotMark)
	}
	decompressor, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxState))
	if err != nil {
		return nil, err
	}
	defer decompressor.Close()
	in := bufio.NewReaderSize(decompressor, 1<<20)
	length, err := binary.ReadUvarint(in)
	if err != nil {
		return nil, err
	}
	state, err := io.ReadAll(io.LimitReader(in, int64(min(length, maxState))))
	if err != nil {
		return nil, err
	}
	s := &Snapshot{world: &World{}, frozen: map[*Machine]*machine.Frozen{}}
	if _, err := codec(programs).Read(state, s.world); err != nil {
		return nil, err
	}
	if err := s.readProcesses(in); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// readProcesses reads the machines' frozen processes, which end the stream.
func (s *Snapshot) readProcesses(in *bufio.Reader) error {
	for _, m := range s.world.machines {
		present, err := in.ReadByte()
		switch {
		case err != nil:
			return err
		case present == 0:
			continue
		case m == nil || m.program.code == nil:
			return errors.New("the file is damaged: it has a process without a program")
		}
		frozen, err := machine.ReadFrozen(in, m.program.code)
		if err != nil {
			return err
		}
		s.frozen[m] = frozen
	}
	// The checksum is verified only at the end of the stream.
	if _, err := in.ReadByte(); err != io.EOF {
		return fmt.Errorf("the file is damaged at its end: %w",
			cmp.Or(err, errors.New("unexpected trailing data")))
	}
	return nil
}

// codec returns the codec of a world's state. Compiled programs are stored by hash. A snapshot has no trace writer.
func codec(programs []Program) *plain.Codec {
	c := new(plain.Codec)
	plain.External(c, func(code *machine.Code) (string, error) {
		for _, p := range programs {
			if p.code == code {
				return p.guest.SHA256, nil // the same with and without probes
			}
		}
		return code.SHA256(), nil
	}, func(sum string) (*machine.Code, error) {
		for _, p := range programs {
			if p.guest.SHA256 == sum {
				return p.code, nil
			}
		}
		return nil, fmt.Errorf("it needs the program with SHA-256 %s, which is not among the %d given",
			sum, len(programs))
	})
	plain.External(c,
		func(*trace.Writer) (string, error) { return "", errors.New("a snapshot cannot hold a trace writer") },
		func(string) (*trace.Writer, error) {
			return nil, errors.New("the file is damaged: a snapshot cannot hold a trace writer")
		})
	// The reader may have other probes.
	plain.External(c,
		func(*hitLog) (string, error) { return "omitted", nil }, func(string) (*hitLog, error) { return nil, nil })
	return c
}
