package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/errgroup"
)

// Worker configures Queue.Work.
type Worker struct {
	Build Build
	// Parallel is the number of pieces run at once.
	Parallel int
	// Wait is how long the worker waits for a sweep to begin, and for a queue that does not answer.
	Wait time.Duration
	// Do runs jobs and calls handIn with each job's index and result as soon as it has one. Jobs without a result are
	// redelivered. An error ends the worker.
	Do func(ctx context.Context, jobs []Job, handIn func(place int, content []byte) error) error
}

// ErrNoSweep means that no sweep ran within Worker.Wait.
var ErrNoSweep = errors.New("no sweep was running")

// errOver ends a worker whose sweep is over.
var errOver = errors.New("the sweep is over")

// maxTries is the number of deliveries after which a piece is assumed to kill its workers.
const maxTries = 10

// Work runs jobs until the sweep is over or ctx ends. It fails at once if the sweep is for another build.
func (q *Queue) Work(ctx context.Context, w Worker) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	over, err := q.connection.Subscribe(overSubject, func(*nats.Msg) { stop(errOver) })
	if err != nil {
		return fmt.Errorf("queue %s: %w", q.address, err)
	}
	defer over.Unsubscribe()
	if _, err := q.join(ctx, w); err != nil {
		return unlessOver(err)
	}
	group, ctx := errgroup.WithContext(ctx)
	for range w.Parallel {
		group.Go(func() error { return q.workOn(ctx, w) })
	}
	return unlessOver(group.Wait())
}

func unlessOver(err error) error {
	if errors.Is(err, errOver) {
		return nil
	}
	return err
}

// join waits for a sweep and checks that it uses the same build.
func (q *Queue) join(ctx context.Context, w Worker) (jetstream.Consumer, error) {
	var consumer jetstream.Consumer
	var other error
	err := q.retry(ctx, w.Wait, func(ctx context.Context) error {
		work, err := q.stream.Stream(ctx, workStream)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			return ErrNoSweep
		}
		if err != nil {
			return err
		}
		switch theirs := work.CachedInfo().Config.Metadata; theirs[metaHash] {
		case "":
			return ErrNoSweep
		case w.Build.Hash:
			consumer, err = work.Consumer(ctx, workers)
			return err
		default:
			// A sweep that was killed leaves its build there until the next one has begun.
			if running, err := q.running(ctx); err != nil || running.Hash != theirs[metaHash] {
				return ErrNoSweep
			}
			other = q.otherBuild(Build{theirs[metaHash], theirs[metaName]}, w.Build)
			return nil
		}
	})
	return consumer, errors.Join(err, other)
}

func (q *Queue) otherBuild(theirs, ours Build) error {
	return fmt.Errorf("the sweep at %s uses a different build, whose results may differ: it has %s, hash %s; this "+
		"worker has %s, hash %s", q.address, theirs.Name, theirs.Hash, ours.Name, ours.Hash)
}

// workOn runs one piece after another.
func (q *Queue) workOn(ctx context.Context, w Worker) error {
	consumer, err := q.join(ctx, w)
	if err != nil {
		return err
	}
	var results jetstream.Stream
	err = q.retry(ctx, w.Wait, func(ctx context.Context) (err error) {
		results, err = q.stream.Stream(ctx, resultStream)
		return err
	})
	if err != nil {
		return err
	}
	for heard := time.Now(); ; {
		var message jetstream.Msg
		err := q.attempt(ctx, 20*time.Second, func(ctx context.Context) (err error) {
			message, err = consumer.Next(jetstream.FetchContext(ctx))
			return err
		})
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err == nil {
			if err = q.do(ctx, w, results, message); err != nil {
				message.Nak() // redeliver it at once
				q.connection.FlushTimeout(time.Second)
				return err
			}
			heard = time.Now()
			continue
		}
		// No piece came. Other workers hold the rest, or the queue is restarting, or the sweep was killed.
		q.attempt(ctx, 10*time.Second, func(ctx context.Context) error {
			running, err := q.running(ctx)
			if running.Hash != "" {
				heard = time.Now()
			}
			return err
		})
		if time.Since(heard) > w.Wait {
			return fmt.Errorf("%w at %s for %v", ErrNoSweep, q.address, w.Wait)
		}
		if consumer, err = q.join(ctx, w); err != nil {
			return err
		}
	}
}

// do runs a piece's unfinished jobs.
func (q *Queue) do(ctx context.Context, w Worker, results jetstream.Stream, message jetstream.Msg) error {
	var p piece
	if err := json.Unmarshal(message.Data(), &p); err != nil {
		return fmt.Errorf("this build cannot read a piece of work: %w", err)
	}
	if p.Build.Hash != w.Build.Hash { // the worker's sweep was killed, and another one has begun
		return q.otherBuild(p.Build, w.Build)
	}
	defer heartbeat(message)()
	jobs, err := q.missing(ctx, w, results, p)
	if err != nil {
		return err
	}
	if about, err := message.Metadata(); err == nil && about.NumDelivered > maxTries && len(jobs) > 0 {
		if err := q.giveUp(ctx, w, message.Subject(), jobs, about.NumDelivered-1); err != nil {
			return err
		}
		jobs = nil
	}
	left := len(jobs)
	if left > 0 {
		err = w.Do(ctx, jobs, func(place int, content []byte) error {
			left--
			return q.put(ctx, w.Wait, resultStream, jobs[place].subject(resultSubject, w.Build), content)
		})
	}
	switch {
	case err != nil:
		return err
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case left > 0:
		message.Nak()
		return nil
	}
	message.Ack() // if this is lost, the next worker finds the piece done
	return nil
}

// giveUp handles a piece that exceeded maxTries. It gives up a single job, and queues several separately to isolate the
// faulty one.
func (q *Queue) giveUp(ctx context.Context, w Worker, subject string, jobs []Job, taken uint64) error {
	if len(jobs) == 1 {
		why := fmt.Sprintf("gave up after %d attempts: no worker finished the job", taken)
		return q.put(ctx, w.Wait, resultStream, jobs[0].subject(givenUp, w.Build), []byte(why))
	}
	for _, job := range jobs {
		text, err := json.Marshal(piece{w.Build, []Task{job.Task}, []uint64{job.Seed}})
		if err != nil {
			return err
		}
		if err := q.put(ctx, w.Wait, workStream, job.subject(subject+".", w.Build), text); err != nil {
			return err
		}
	}
	return nil
}

// missing returns the jobs of a piece that have no result.
func (q *Queue) missing(ctx context.Context, w Worker, results jetstream.Stream, p piece) ([]Job, error) {
	var missing []Job
	for _, job := range p.jobs() {
		var is bool
		err := q.retry(ctx, w.Wait, func(ctx context.Context) (err error) {
			is, err = exists(ctx, results, job.subject(resultSubject, w.Build))
			return err
		})
		if err != nil {
			return nil, err
		}
		if !is {
			missing = append(missing, job)
		}
	}
	return missing, nil
}

// heartbeat reports to the queue that a piece is in progress, until stop is called.
func heartbeat(message jetstream.Msg) (stop func()) {
	over := make(chan struct{})
	go func() {
		for {
			select {
			case <-time.After(5 * time.Second):
				message.InProgress()
			case <-over:
				return
			}
		}
	}()
	return func() { close(over) }
}
