package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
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
const patience = 2 * time.Minute

// Sweep hands out all jobs of a plan that have no result yet, and tells of each result once, of earlier ones too, until
// there are all of them, tell returns false, or the context ends.
func (q *Queue) Sweep(ctx context.Context, plan Plan, tell func(Result) bool) error {
	alone, err := q.claim(ctx, plan.Build)
	if err != nil {
		return err
	}
	defer alone.Unsubscribe()
	results, err := q.prepare(ctx, plan)
	if err != nil {
		return err
	}
	defer q.over(ctx)
	done, last, err := doneIn(ctx, results, plan.Build)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	handedOut := make(chan struct{})
	go func() {
		defer close(handedOut)
		if err := q.handOut(ctx, plan, done); err != nil {
			stop(err)
		}
	}()
	defer func() {
		stop(nil)
		<-handedOut
	}()
	return q.collect(ctx, plan, results, last, tell)
}

// claim makes sure that no other sweep uses the queue, and answers whoever asks for the one that does.
func (q *Queue) claim(ctx context.Context, b Build) (*nats.Subscription, error) {
	theirs, err := q.running(ctx)
	if err == nil {
		return nil, fmt.Errorf("queue %s is taken by a sweep of %s: wait for its end, or use another queue",
			q.address, theirs.Name)
	}
	if !errors.Is(err, nats.ErrNoResponders) && !errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("queue %s: %w", q.address, err)
	}
	mine, err := json.Marshal(b)
	if err != nil {
		return nil, err
	}
	return q.connection.Subscribe(whoSubject, func(m *nats.Msg) { m.Respond(mine) })
}

// running returns the build of the sweep that uses the queue. It returns an error if there is none, or none that
// answers.
func (q *Queue) running(ctx context.Context) (Build, error) {
	var b Build
	for range 5 { // a busy computer may take a while
		attempt, stop := context.WithTimeout(ctx, time.Second)
		answer, err := q.connection.RequestWithContext(attempt, whoSubject, nil)
		stop()
		if err == nil {
			err = json.Unmarshal(answer.Data, &b)
			return b, err
		}
		if !errors.Is(err, context.DeadlineExceeded) {
			return b, err
		}
	}
	return b, context.DeadlineExceeded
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

// over tells all workers that the sweep is over, those that come later, too.
func (q *Queue) over(ctx context.Context) {
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer stop()
	if work, err := q.stream.UpdateStream(ctx, workOf(Build{})); err == nil {
		work.Purge(ctx)
	}
	q.connection.Publish(overSubject, nil)
	q.connection.FlushWithContext(ctx)
}

// doneIn returns the subjects of the results that a build has, and the number of the last message.
func doneIn(ctx context.Context, results jetstream.Stream, b Build) (done map[string]uint64, last uint64, err error) {
	ctx, stop := context.WithTimeout(ctx, patience) // there may be millions
	defer stop()
	info, err := results.Info(ctx, jetstream.WithSubjectFilter(resultSubject+b.Hash+".>"))
	if err != nil {
		return nil, 0, fmt.Errorf("reading what is done: %w", err)
	}
	return info.State.Subjects, info.State.LastSeq, nil
}

// Pieces hold so many seeds at most. Towards the end they are smaller, one shareth of what is left, so that all workers
// come to their end together.
const (
	mostSeeds = 16
	shares    = 512
)

// handOut puts all work into the queue that is not done yet.
func (q *Queue) handOut(ctx context.Context, plan Plan, done map[string]uint64) error {
	number := 0
	for at := 0; at < plan.Seeds; {
		count := min(max((plan.Seeds-at)/shares, 1), mostSeeds)
		for _, group := range plan.Groups {
			p := piece{Tasks: group}
			for i := range count {
				seed := plan.First + uint64(at+i)
				for _, task := range group {
					if _, is := done[(Job{task, seed}).subject(resultSubject, plan.Build)]; !is {
						p.Seeds = append(p.Seeds, seed)
						break
					}
				}
			}
			if len(p.Seeds) == 0 {
				continue
			}
			text, err := json.Marshal(p)
			if err != nil {
				return err
			}
			number++
			if err := q.put(ctx, patience, workStream, workSubject+strconv.Itoa(number), text); err != nil {
				return fmt.Errorf("handing out work: %w", err)
			}
		}
		at += count
	}
	return nil
}

// put stores a message in a stream that takes one of each subject, unless it is there.
func (q *Queue) put(ctx context.Context, patience time.Duration, stream, subject string, content []byte) error {
	return q.insist(ctx, patience, func(ctx context.Context) error {
		_, err := q.stream.Publish(ctx, subject, content)
		if err == nil {
			return nil
		}
		if into, failed := q.stream.Stream(ctx, stream); failed == nil {
			if is, failed := there(ctx, into, subject); failed == nil && is {
				return nil // it is the second, or this is the second attempt
			}
		}
		return err
	})
}

// collect tells of each result once, until there are all.
func (q *Queue) collect(
	ctx context.Context, plan Plan, results jetstream.Stream, last uint64, tell func(Result) bool,
) error {
	tasks := map[string]Task{}
	for _, group := range plan.Groups {
		for _, task := range group {
			tasks[task.Key()] = task
		}
	}
	consumer, err := results.OrderedConsumer(ctx, jetstream.OrderedConsumerConfig{FilterSubjects: []string{
		resultSubject + plan.Build.Hash + ".>", givenUp + plan.Build.Hash + ".>",
	}})
	if err != nil {
		return fmt.Errorf("reading results: %w", err)
	}
	messages, err := consumer.Messages()
	if err != nil {
		return fmt.Errorf("reading results: %w", err)
	}
	defer messages.Stop()
	told := map[string]bool{}
	for len(told) < len(tasks)*plan.Seeds {
		message, err := messages.Next(jetstream.NextContext(ctx))
		if err != nil {
			if cause := context.Cause(ctx); cause != nil {
				return cause
			}
			return fmt.Errorf("reading results from %s: %w", q.address, err)
		}
		words := strings.Split(message.Subject(), ".") // muster.result.BUILD.TASK.SEED
		task, ours := tasks[words[3]]
		seed, err := strconv.ParseUint(words[4], 10, 64)
		if err != nil || !ours || seed-plan.First >= uint64(plan.Seeds) { // also if seeds begin again at 0
			continue // another sweep's
		}
		result := Result{Job: Job{task, seed}, Content: message.Data()}
		if about, err := message.Metadata(); err == nil {
			result.Earlier = about.Sequence.Stream <= last
		}
		if strings.HasPrefix(message.Subject(), givenUp) {
			result.Content, result.GivenUp = nil, string(message.Data())
		}
		if name := words[3] + "." + words[4]; !told[name] {
			told[name] = true
			if !tell(result) {
				return nil
			}
		}
	}
	return nil
}
