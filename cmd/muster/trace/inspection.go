package trace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"muster/cmd/muster/replay"
	"muster/internal/runner/execution"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/sim"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

// defaultSpan is how much of the trace an Inspection prints if its Selection has no end.
const defaultSpan = time.Second

// Inspection repeats part of a run, starting at the nearest checkpoint. It saves new checkpoints on the way.
type Inspection struct {
	Folder run.Folder
	// Trace, if not nil, selects the records to print, and Level is their detail. Until and Checkpoints are then
	// ignored.
	Trace *Selection
	Level trace.Level
	// Until is the moment whose state to print. If it is nil, the whole run is repeated and no state is printed.
	Until *runs.Moment
	// Question, unless it is empty, is answered at that moment instead.
	Question sim.Question
	// Checkpoints prints the number of checkpoints.
	Checkpoints    bool
	Stdout, Stderr io.Writer
}

// Run repeats the run and prints what the fields ask for.
func (in Inspection) Run(ctx context.Context) error {
	before, err := runs.Read(in.Folder)
	if err == nil {
		err = replay.CheckSimulated(before)
	}
	if err == nil && before.Ending().Kind == run.Unfinished { // it has not recorded its length
		err = errors.New(before.Interrupted)
	}
	if err != nil {
		return fmt.Errorf("cannot inspect %s: %w", in.Folder, err)
	}
	asked, err := in.Question.Machines()
	if err := cmp.Or(err, replay.CheckMachines(before, asked)); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "muster-visit-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	if in.Trace != nil {
		return in.printTrace(ctx, before, run.Folder(scratch))
	}
	if simtestcore.Made(before) {
		return in.printStateOfTest(ctx, before, run.Folder(scratch))
	}
	return in.printState(ctx, before, run.Folder(scratch))
}

// open checks that the run is undamaged and includes the moment given in flag. It then loads the run's programs.
func (in Inspection) open(
	ctx context.Context, before run.Run, flag string, at runs.Moment,
) (*simulated.Replayer, error) {
	if err := at.Within(flag, before.Lasted); err != nil {
		return nil, fmt.Errorf("%s: %w", in.Folder, err)
	}
	if err := in.Folder.Intact(before); err != nil {
		return nil, err
	}
	on, err := open.Again(ctx, before, in.Stderr)
	if err != nil {
		return nil, err
	}
	return simulated.NewReplayer(on.Programs, in.Folder)
}

func (in Inspection) printTrace(ctx context.Context, before run.Run, scratch run.Folder) error {
	selected, err := in.Trace.parse()
	if err != nil {
		return err
	}
	selected.filter.To = cmp.Or(selected.filter.To, selected.filter.From+defaultSpan)
	if err := in.retrace(ctx, before, selected, scratch); err != nil {
		return err
	}
	file, err := simulated.OpenTrace(scratch)
	if err != nil {
		return err
	}
	defer file.Close()
	return selected.print(in.Stdout, in.Stderr, file, string(in.Folder))
}

// retrace leaves a trace in scratch that covers the selected period.
func (in Inspection) retrace(ctx context.Context, before run.Run, selected selector, scratch run.Folder) error {
	if simtestcore.Made(before) {
		if err := selected.From.Within("--from", before.Lasted); err != nil {
			return fmt.Errorf("%s: %w", in.Folder, err)
		}
		_, err := replay.ReproduceTest(ctx, in.Folder, before, simtestcore.Recording{Trace: in.Level},
			scratch, in.Stderr)
		return err
	}
	replayer, err := in.open(ctx, before, "--from", selected.From)
	if err != nil {
		return err
	}
	// The new trace starts at the checkpoint before From, so it covers the whole range.
	running, _, err := replayer.ReplayTo(ctx, selected.filter.From, simulated.Options{Trace: in.Level}, scratch)
	if err != nil {
		return err
	}
	// Events at the end time are included, but not the events of a fault that is injected exactly then.
	err = running.To(ctx, min(selected.filter.To, before.Lasted))
	return errors.Join(err, abandon(running))
}

func (in Inspection) printState(ctx context.Context, before run.Run, scratch run.Folder) (err error) {
	at := *cmp.Or(in.Until, &runs.Moment{Duration: before.Lasted})
	replayer, err := in.open(ctx, before, "--until", at)
	if err != nil {
		return err
	}
	if in.Checkpoints {
		err := replayer.SaveCheckpoints(ctx, at.Duration, scratch)
		times, listErr := replayer.Checkpoints()
		if err := cmp.Or(err, listErr); err != nil {
			return err
		}
		fmt.Fprintf(in.Stdout, "%d checkpoints up to %s\n", len(times), runs.Seconds(at.Duration))
	}
	if in.Until == nil {
		return nil
	}
	running, start, err := replayer.ReplayTo(ctx, at.Duration, simulated.Options{}, scratch)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, abandon(running)) }()
	replay.WarnOfCheckpoints(in.Stderr, start)
	stage, ok := running.Stage().(*simulated.Stage)
	if !ok {
		return errors.New("only simulated runs can be inspected")
	}
	if !in.Question.IsEmpty() {
		answer, err := stage.World().Ask(in.Question)
		return errors.Join(err, in.printAnswer(answer))
	}
	s := state{
		folder: in.Folder, before: before, at: at, world: sim.ViewOf(stage.World()), injected: running.Injections(),
	}
	if next, more := running.Next(); more {
		s.next = next
	}
	return s.write(in.Stdout)
}

func (in Inspection) printStateOfTest(ctx context.Context, before run.Run, scratch run.Folder) error {
	if in.Checkpoints || in.Until == nil {
		return errors.New("the run of a Go test has no checkpoints, since the test itself cannot be saved; " +
			"--until and --from work without them")
	}
	at := in.Until.Duration
	plan, err := in.Folder.ReadPlan()
	if err = cmp.Or(err, in.Until.Within("--until", before.Lasted)); err != nil {
		return fmt.Errorf("%s: %w", in.Folder, err)
	}
	what := simtestcore.Recording{ViewAt: &at, Question: in.Question}
	response, err := replay.ReproduceTest(ctx, in.Folder, before, what, scratch, in.Stderr)
	if err != nil {
		return err
	} else if response.View == nil {
		return fmt.Errorf("%s: the test now ends before %v", in.Folder, in.Until)
	} else if !in.Question.IsEmpty() {
		return in.printAnswer(response.Answer)
	}
	s := state{folder: in.Folder, before: before, at: *in.Until, world: *response.View}
	for _, fault := range plan.Injections {
		if fault.At > at {
			s.next = fault.At
			break
		}
		if fault.Until > at {
			fault.Until = 0
		}
		s.injected = append(s.injected, fault)
	}
	return s.write(in.Stdout)
}

func (in Inspection) printAnswer(a sim.Answer) error {
	fmt.Fprint(in.Stderr, a.Notes)
	if a.Text != "" && utf8.ValidString(a.Text) && !strings.HasSuffix(a.Text, "\n") {
		a.Text += "\n" // a binary answer, such as a profile, must stay as it is
	}
	_, err := io.WriteString(in.Stdout, a.Text)
	return err
}

// abandon ends a paused run, completes its trace file and closes its stage.
func abandon(running *execution.Execution) error {
	return errors.Join(running.Abandon(), running.Stage().Close())
}
