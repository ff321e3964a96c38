package simtest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/internal/runner/rerun"
	"muster/model/run"
	"muster/sim"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

var repeatFolder = flag.String(simtestcore.RepeatFlag, "", "set by muster replay: the `folder` with its request")

// repeat answers the request of a command that inspects a run folder. It shrinks and saves nothing.
func (s *session) repeat(exchange run.Folder) error {
	request, err := simtestcore.ReadRequest(exchange)
	if err != nil || request.Test != s.outer.Name() {
		return err
	}
	if earlier, err := simtestcore.ReadResponse(exchange); err == nil && earlier.TraceHash == request.TraceHash {
		return nil // the run is from an earlier call of Run in this test
	}
	a := &attempt{pack: s.pack, test: request.Test, seed: request.Seed}
	given, err := simtestcore.Decode(request.Case, request.Seed)
	if err = cmp.Or(err, a.chooseDisk()); err != nil {
		return fmt.Errorf("%s: %w", simtestcore.OriginFile, err)
	}
	record, err := rerun.ReadFolder(request.From)
	if err != nil {
		return err
	}
	var values, notes strings.Builder
	var printer *sim.Printer
	if len(request.Prints.Lines) > 0 {
		if printer, err = sim.NewPrinter(request.Prints, &values, &notes); err != nil {
			return err
		}
	}
	plan, moved := adapt(s.outer.Context(), record, &given)
	s.outer.Run(fmt.Sprintf("seed=%d", a.seed), func(t *testing.T) { // the test may use its name
		e := &execution{TB: t, given: given, follow: plan.Follow, quiet: true, recording: request.Recording}
		e.response.Moved = moved
		e.printer = printer
		defer func() { // also after Fatal
			if e.response.Unanswered != "" {
				err = e.response.Write(exchange)
			}
		}()
		r := s.execute(a, e)
		if printer != nil {
			e.failAnswer(printer.CheckFound())
			printer.NoteSilentLines()
			e.response.Answer = sim.Answer{Text: values.String(), Notes: notes.String()}
		}
		if r.Failed() && (a.blameless || !r.Closed) {
			t.Fatal(simtestcore.Describe(r.Failures()[0]))
		}
		e.response.TraceHash = trace.FormatHash(r.TraceHash)
		if request.ExplainFor > 0 && r.Failed() && e.response.TraceHash == request.TraceHash {
			if e.response.Explanation, r, err = s.explainOnRequest(t, a, r, request); err != nil {
				return
			}
		}
		if err = a.writeFolder(request.Out, r); err == nil {
			err = e.response.Write(exchange)
		}
	})
	return err
}

// writeFolder writes an execution as a run folder that commands can repeat.
func (a *attempt) writeFolder(folder run.Folder, r simtestcore.Result) error {
	if err := r.WriteFolder(folder, a.test, a.command()); err != nil {
		return err
	}
	if err := r.Record(context.Background()).Write(folder.Path(run.RerunFile)); err != nil {
		return err
	}
	return simtestcore.Origin{
		Package: a.pack, Disk: a.disk.String(), Tags: buildTags, Short: testing.Short(),
		Case: simtestcore.Encode(r.Given),
	}.Write(folder)
}

// viewBefore takes the requested view of the world, if its moment lies before next. The world has no event between its
// own time and next.
func (e *execution) viewBefore(world *sim.World, next time.Duration) {
	if at := e.recording.ViewAt; at != nil && *at < next && e.response.View == nil {
		world.Skip(*at)
		e.response.View = new(sim.ViewOf(world))
		answer, err := world.Ask(e.recording.Question)
		e.response.Answer = answer
		e.failAnswer(err)
	}
}

// failAnswer notes the first reason for which the request has no answer. It ignores nil.
func (e *execution) failAnswer(err error) {
	if err != nil && e.response.Unanswered == "" {
		e.response.Unanswered = err.Error()
	}
}

// withPrints returns a program with the requested prints.
func (e *execution) withPrints(ctx context.Context, program sim.Program) (sim.Program, error) {
	printing, err := e.printer.Add(ctx, program)
	e.failAnswer(err)
	return printing, err
}

// captureSend adds what the test has sent to the requested capture. The world captures only what programs send.
func (c *conn) captureSend(sent []byte) {
	capture, world := c.scheduler.execution.response.Capture, c.scheduler.sim
	if capture == nil {
		return
	}
	for _, m := range world.Machines() {
		if m.Address() == c.socket.Local().Addr() {
			capture.Add(trace.Record{
				At: world.Now(), Kind: trace.Send, Machine: m.Name(), Content: sent,
				Source: c.socket.Local(), Destination: c.socket.Remote(),
			})
		}
	}
}
