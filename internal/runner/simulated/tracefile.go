package simulated

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim/trace"
)

// createTrace starts the trace in the run folder. Full traces and those of large loads are compressed.
func (s *Stage) createTrace(deployment execution.Deployment) error {
	if deployment.Folder == execution.NoFolder {
		return nil
	}
	name := run.TraceFile
	if s.options.Trace == trace.Full || s.options.Trace == trace.Normal && hasLargeOutput(deployment) {
		name = run.FullTraceFile
	}
	if err := s.createTraceFile(deployment.Folder, name); err != nil {
		return err
	}
	switch level := s.options.Trace; {
	case level == trace.Full && s.options.Last > 0:
		s.trace = trace.NewRingWriter(s.traceFile, level, deployment.Seed, s.options.Last)
	case name == run.FullTraceFile:
		s.trace = trace.NewCompactWriter(s.traceFile, level, deployment.Seed)
	default:
		s.trace = trace.NewWriter(s.traceFile, level, deployment.Seed)
	}
	return nil
}

// hideSecrets keeps the recorder's secrets out of the world's trace.
func (s *Stage) hideSecrets() {
	if secrets := s.recorder.Secrets(); secrets != nil {
		s.world.SetHide(secrets.Hide)
	}
}

func (s *Stage) createTraceFile(folder run.Folder, name string) (err error) {
	if s.traceFile, err = os.Create(folder.Path(name)); err != nil {
		return fmt.Errorf("trace file: %w", err)
	}
	return nil
}

// continueTrace starts the trace in folder as a copy of another stage's trace.
func (s *Stage) continueTrace(other *Stage, folder run.Folder) error {
	if folder == execution.NoFolder {
		return nil
	}
	if err := s.createTraceFile(folder, filepath.Base(other.traceFile.Name())); err != nil {
		return err
	}
	var err error
	if s.trace, err = other.trace.Continue(s.traceFile); err != nil {
		return fmt.Errorf("trace file: %w", err)
	}
	past, err := os.Open(other.traceFile.Name())
	if err != nil {
		return fmt.Errorf("trace file: %w", err)
	}
	defer past.Close()
	if _, err := io.Copy(s.traceFile, past); err != nil {
		return fmt.Errorf("trace file: %w", err)
	}
	return nil
}

// traceIsWhole returns an error if the start of a run's trace is missing, as after --trace-last.
func traceIsWhole(folder run.Folder) error {
	file, err := OpenTrace(folder)
	if err != nil {
		return err
	}
	defer file.Close()
	reader, err := trace.NewReader(file)
	if err != nil {
		return fmt.Errorf("%s: %w", file.Name(), err)
	}
	defer reader.Close()
	index, _, err := reader.Next()
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return fmt.Errorf("%s: %w", file.Name(), err)
	case err == nil && index > 0 && reader.Level() == trace.Full:
		return fmt.Errorf("%s holds only the end of the trace; repeat the run without --trace-last", file.Name())
	}
	return nil
}

// copyTrace starts the trace with the records of deployment.Past whose index is below records. That trace must pass
// traceIsWhole.
func (s *Stage) copyTrace(deployment execution.Deployment, records uint64) error {
	file, err := OpenTrace(deployment.Past)
	if err != nil {
		return err
	}
	defer file.Close()
	reader, err := trace.NewReader(file)
	if err != nil {
		return fmt.Errorf("%s: %w", file.Name(), err)
	}
	defer reader.Close()
	deployment.Seed = reader.Seed() // for a fork, the seed of the original run
	if err := s.createTrace(deployment); err != nil {
		return err
	}
	for {
		index, record, err := reader.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("%s: %w", file.Name(), err)
		case index >= records:
			return nil
		}
		s.trace.Record(index, record)
	}
}

// OpenTrace opens a run's trace file, of any level, for trace.NewReader.
func OpenTrace(folder run.Folder) (*os.File, error) {
	for _, full := range []string{run.FullTraceFile, run.OlderFullTraceFile} {
		if file, err := os.Open(folder.Path(full)); !errors.Is(err, fs.ErrNotExist) {
			return file, err
		}
	}
	file, err := os.Open(folder.Path(run.TraceFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s has no trace; it must be the folder of a simulated run, with %s or %s: %w",
			folder, run.TraceFile, run.FullTraceFile, err)
	}
	return file, err
}
