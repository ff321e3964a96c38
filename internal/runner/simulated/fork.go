package simulated

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"muster/internal/runner/execution"
	"muster/model/host"
	"muster/model/run"
	"muster/sim"
	"muster/sim/plain"
)

// Fork returns a copy of the stage that continues with seed. Forks of the same moment share one snapshot.
func (s *Stage) Fork(seed uint64, folder run.Folder, recorder *execution.Recorder) (execution.Stage, error) {
	if s.world == nil {
		return nil, errors.New("nothing has been booted yet")
	}
	if s.past == nil {
		past, err := s.world.Snapshot()
		if err != nil {
			return nil, err
		}
		s.past = past
	}
	spent := s.shared + s.meter.stop()
	f := New(s.programs, s.options)
	f.shared = spent
	f.meter.start()
	remembered, err := new(plain.Codec).Append(nil, &s.memory)
	if err != nil {
		return nil, err
	}
	if err := f.take(s.past, seed, remembered, recorder); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	if err := f.continueTrace(s, folder); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	if err := f.world.SetTrace(f.trace); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	f.world.SetCapture(f.options.Capture)
	f.meter.stop()
	return f, nil
}

// take initializes the stage from a snapshot and its encoded memory.
func (s *Stage) take(past *sim.Snapshot, seed uint64, remembered []byte, recorder *execution.Recorder) error {
	var m memory
	if _, err := new(plain.Codec).Read(remembered, &m); err != nil {
		return err
	}
	world, err := past.Fork(seed)
	if err != nil {
		return err
	}
	s.memory, s.world, s.recorder, s.machines = m, world, recorder, world.Machines()
	s.hideSecrets()
	world.SetAsserted(s.asserted)
	world.SetOutput(s.printed)
	world.SetDelayed(s.recordDelay)
	world.SetPrinter(s.options.Printer)
	return nil
}

// resume must be called before the world changes. It drops the snapshot and resumes CPU metering. The world
// stops as soon as ctx ends, even within a guest.
func (s *Stage) resume(ctx context.Context) {
	s.world.SetContext(ctx)
	s.forget()
	if s.recorder != nil { // the meter locks a goroutine to its thread, and a stage from On may be used by several
		s.meter.start()
	}
}

// Rest pauses CPU metering until the run continues. Call it before other goroutines fork the stage.
func (s *Stage) Rest() { s.meter.stop() }

// forget releases the snapshot that forks share.
func (s *Stage) forget() {
	if s.past != nil {
		s.past.Close()
		s.past = nil
	}
}

// checkpoint is the JSON header line of a saved stage.
type checkpoint struct {
	// Build is the hash of the executable that wrote it. Another build might continue the run differently.
	Build string `json:"build"`
	// Memory is the stage's encoded memory.
	Memory []byte `json:"memory"`
}

// Keep writes a checkpoint. Only the same build can Restore it.
func (s *Stage) Keep(w io.Writer) error {
	if s.world == nil {
		return errors.New("nothing has been booted yet")
	}
	build, err := host.BuildHash()
	if err != nil {
		return err
	}
	remembered, err := new(plain.Codec).Append(nil, &s.memory)
	if err != nil {
		return err
	}
	if err := json.NewEncoder(w).Encode(checkpoint{Build: build, Memory: remembered}); err != nil {
		return err
	}
	past, err := s.world.Snapshot()
	if err != nil {
		return err
	}
	defer past.Close()
	return past.Write(w)
}

// Restore resumes from a checkpoint. The new trace starts there, unless deployment.Past names a run folder from which
// to copy the earlier part.
func (s *Stage) Restore(r io.Reader, deployment execution.Deployment, recorder *execution.Recorder) error {
	s.meter.start()
	in := bufio.NewReaderSize(r, 1<<16)
	line, err := in.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("reading the checkpoint: %w", err)
	}
	var c checkpoint
	if err := json.Unmarshal(line, &c); err != nil {
		return fmt.Errorf("reading the checkpoint: %w", err)
	}
	build, err := host.BuildHash()
	if err != nil {
		return err
	}
	if c.Build != build {
		return fmt.Errorf("the checkpoint was written by build %.12s of this program, but this is build %.12s",
			c.Build, build)
	}
	programs := append([]sim.Program{s.programs.registry, s.programs.workload}, s.programs.Applications()...)
	if run.AnyHas(deployment.Faults, run.ChangesBuild) {
		next, _, err := s.programs.next.get(context.Background())
		if err != nil {
			return err
		}
		programs = append(programs, next)
	}
	past, err := sim.ReadSnapshot(in, programs...)
	if err != nil {
		return err
	}
	defer past.Close()
	recorder.Hide(s.programs.Secrets())
	if err := s.take(past, past.Seed(), c.Memory, recorder); err != nil {
		return err
	}
	if deployment.Past == "" {
		err = s.createTrace(deployment)
	} else {
		err = s.copyTrace(deployment, s.world.TraceRecords())
	}
	if err != nil {
		return err
	}
	return s.world.SetTrace(s.trace)
}

// World returns the stage's world for inspection. It is nil before Boot.
func (s *Stage) World() *sim.World { return s.world }
