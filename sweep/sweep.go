package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Plan is what a sweep is to do: each task with each seed.
type Plan struct {
	Build Build
	// Groups of tasks. Those of one group are done together with a seed, by one worker.
	Groups [][]Task
	// First of so many Seeds.
	First uint64
	Seeds int
	// Files are what workers may ask Queue.File for. A name must always stand for the same content: use a hash.
	Files map[string][]byte
	// Silence is after how long a worker that says nothing counts as dead and its piece is handed out again; 0: 30 s.
	// Workers say every 5 s that they live.
	Silence time.Duration
}

// Result is what became of a job.
type Result struct {
	Job
	// Content is what the worker handed in.
	Content []byte
	// Earlier: it was there before the sweep began.
	Earlier bool
	// GivenUp says why there is no content: everybody who took the job died of it. The next sweep tries it again.
	GivenUp string
}

// patience is how long a sweep waits for a queue that does not answer.
const patience = 5 * time.Minute

// Sweep tells of the results that a plan has from earlier, hands out its other jobs, and tells of their results, each
// once. It returns when there are all of them, tell returns false, or the context ends. Workers end with it, unless it
// returns an error: then they wait for it to be started again.
func (q *Queue) Sweep(ctx context.Context, plan Plan, tell func(Result) bool) (err error) {
	alone, err := q.claim(ctx, plan.Build)
	if err != nil {
		return err
	}
	defer alone.Unsubscribe()
	results, err := q.prepare(ctx, plan)
	if err != nil {
		return err
	}
	defer func() { q.leave(ctx, err == nil) }()
	if err := q.offer(ctx, plan.Files); err != nil {
		return err
	}
	c, err := q.newCollector(ctx, plan, results, tell)
	if err != nil {
		return err
	}
	defer c.close()
	for c.earlier > 0 {
		if err := c.next(ctx); err != nil || c.left == 0 {
			return err
		}
	}
	ctx, stop := context.WithCancelCause(ctx)
	handedOut := make(chan struct{})
	go func() {
		defer close(handedOut)
		stop(q.supply(ctx, plan, &c.told))
	}()
	defer func() {
		stop(nil)
		<-handedOut
	}()
	for c.left > 0 {
		if err := c.next(ctx); err != nil {
			return err
		}
	}
	return nil
}

// claim makes sure that no other sweep uses the queue, and answers whoever asks for the one that does.
func (q *Queue) claim(ctx context.Context, b Build) (*nats.Subscription, error) {
	var theirs Build
	err := q.insist(ctx, patience, func(ctx context.Context) (err error) {
		theirs, err = q.running(ctx)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("asking whether another sweep runs: %w", err)
	}
	if theirs.Hash != "" {
		return nil, fmt.Errorf("queue %s is taken by a sweep of %s: wait for its end, or use another queue",
			q.address, theirs.Name)
	}
	mine, err := json.Marshal(b)
	if err != nil {
		return nil, err
	}
	return q.connection.Subscribe(whoSubject, func(m *nats.Msg) { m.Respond(mine) })
}

// running returns the build of the sweep that uses the queue, or the zero value if the server knows of none. A sweep
// that is connected and does not answer is an error: it may only be slow.
func (q *Queue) running(ctx context.Context) (b Build, err error) {
	answer, err := q.connection.RequestWithContext(ctx, whoSubject, nil)
	if errors.Is(err, nats.ErrNoResponders) {
		return b, nil
	}
	if err == nil {
		err = json.Unmarshal(answer.Data, &b)
	}
	return b, err
}

// prepare makes the streams, without work from earlier.
func (q *Queue) prepare(ctx context.Context, plan Plan) (results jetstream.Stream, err error) {
	silence := plan.Silence
	if silence == 0 {
		silence = 30 * time.Second
	}
	err = q.insist(ctx, patience, func(ctx context.Context) error {
		results, err = q.stream.CreateOrUpdateStream(ctx, jetstream.StreamConfig{
			Name: resultStream, Subjects: []string{resultSubject + ">", givenUp + ">"},
			Description: "one result for each build, task and seed", Compression: jetstream.S2Compression,
			MaxMsgsPerSubject: 1, Discard: jetstream.DiscardNew, DiscardNewPerSubject: true, AllowDirect: true,
		})
		if err != nil {
			return err
		}
		if err := results.Purge(ctx, jetstream.WithPurgeSubject(givenUp+">")); err != nil {
			return err
		}
		_, err = q.stream.CreateOrUpdateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: keptBucket})
		if err != nil {
			return err
		}
		work, err := q.stream.CreateOrUpdateStream(ctx, workOf(plan.Build))
		if err != nil {
			return err
		}
		// What is left of a sweep that was killed was cut to what had no result then. The stream stays, and with it its
		// numbers: a late worker must not acknowledge what it has not got.
		if err := work.Purge(ctx); err != nil {
			return err
		}
		_, err = work.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{
			Durable: workers, AckPolicy: jetstream.AckExplicitPolicy, AckWait: silence, MaxDeliver: -1,
			MaxAckPending: -1, MaxWaiting: 1 << 16,
		})
		return err
	})
	return results, err
}

// workOf is the stream of work for a build; the zero value stands for no sweep.
func workOf(b Build) jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name: workStream, Subjects: []string{workSubject + ">"}, Retention: jetstream.WorkQueuePolicy,
		Description: "what is to be done", Compression: jetstream.S2Compression,
		MaxMsgsPerSubject: 1, Discard: jetstream.DiscardNew, DiscardNewPerSubject: true, AllowDirect: true,
		Metadata: map[string]string{metaHash: b.Hash, metaName: b.Name},
	}
}

// leave takes back the work that is left. If the sweep is over, it tells all workers so.
func (q *Queue) leave(ctx context.Context, over bool) {
	if !q.connection.IsConnected() {
		return
	}
	q.attempt(context.WithoutCancel(ctx), answerTime, func(ctx context.Context) error {
		if work, err := q.stream.UpdateStream(ctx, workOf(Build{})); err == nil {
			work.Purge(ctx)
		}
		if over {
			q.connection.Publish(overSubject, nil)
		}
		return q.connection.FlushWithContext(ctx)
	})
}
