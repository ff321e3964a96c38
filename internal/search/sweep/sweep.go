package sweep

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Plan is the work of a sweep: each task with each seed.
type Plan struct {
	Build Build
	// Groups holds the tasks. One worker runs all of a group's tasks for a seed.
	Groups [][]Task
	// The plan covers Seeds consecutive seeds from First.
	First uint64
	Seeds int
	// Files is served to workers by Queue.File. A name must always have the same content, so use a hash.
	Files map[string][]byte
	// Silence is how long a worker may miss its 5 s heartbeat before its piece is redelivered. The default is 30 s.
	Silence time.Duration
}

// Result is the outcome of a job.
type Result struct {
	Job
	// Content is the worker's output.
	Content []byte
	// Earlier is true if the result predates this sweep.
	Earlier bool
	// GivenUp is set instead of Content if the job kept killing its workers. The next sweep retries it.
	GivenUp string
}

// retryTimeout is how long a sweep waits for a queue that does not answer.
const retryTimeout = 5 * time.Minute

// Sweep queues the plan's unfinished jobs and calls report once per result, stored ones first. It returns when all are
// reported, report returns false, or ctx ends. The workers then exit. If Sweep fails, they wait for its restart.
func (q *Queue) Sweep(ctx context.Context, plan Plan, report func(Result) bool) (err error) {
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
	c, err := q.newCollector(ctx, plan, results, report)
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
		stop(q.supply(ctx, plan, &c.reported))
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

// claim checks that no other sweep uses the queue, and then answers on whoSubject.
func (q *Queue) claim(ctx context.Context, b Build) (*nats.Subscription, error) {
	var theirs Build
	err := q.retry(ctx, retryTimeout, func(ctx context.Context) (err error) {
		theirs, err = q.running(ctx)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("checking for another sweep: %w", err)
	}
	if theirs.Hash != "" {
		return nil, fmt.Errorf("queue %s is in use by a sweep of %s; wait until it ends, or use another queue",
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

// prepare creates the streams and purges old work.
func (q *Queue) prepare(ctx context.Context, plan Plan) (results jetstream.Stream, err error) {
	silence := cmp.Or(plan.Silence, 30*time.Second)
	err = q.retry(ctx, retryTimeout, func(ctx context.Context) error {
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
		// A killed sweep's pieces are out of date. Purging keeps the sequence numbers, so that a late acknowledgement
		// cannot hit a new piece.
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

// workOf returns the work stream's configuration. The zero Build means that no sweep runs.
func workOf(b Build) jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name: workStream, Subjects: []string{workSubject + ">"}, Retention: jetstream.WorkQueuePolicy,
		Description: "what is to be done", Compression: jetstream.S2Compression,
		MaxMsgsPerSubject: 1, Discard: jetstream.DiscardNew, DiscardNewPerSubject: true, AllowDirect: true,
		Metadata: map[string]string{metaHash: b.Hash, metaName: b.Name},
	}
}

// leave purges the remaining work. If the sweep is over, it notifies the workers.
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
