package sweep

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Names in the queue.
const (
	workStream    = "MUSTER_WORK"
	resultStream  = "MUSTER_RESULTS"
	keptBucket    = "MUSTER_KEPT"
	workers       = "workers"
	workSubject   = "muster.work."
	resultSubject = "muster.result."
	givenUp       = "muster.given-up."
	// whoSubject asks the running sweep for its build. overSubject announces its end.
	whoSubject  = "muster.who"
	overSubject = "muster.over"
)

// The keys of the work stream's metadata.
const (
	metaHash = "muster-build"
	metaName = "muster-build-name"
)

// Build is what results depend on besides the task and the seed.
type Build struct {
	// Hash identifies the build.
	Hash string
	// Name describes it in messages.
	Name string
}

// Task is an opaque description of the work for each seed. Results are keyed by its exact text.
type Task string

// Key returns the hash by which results name the task.
func (t Task) Key() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(t)))[:16] }

// Job is a task with one seed.
type Job struct {
	Task Task
	Seed uint64
}

// subject returns the job's subject under a prefix.
func (j Job) subject(prefix string, b Build) string {
	return fmt.Sprintf("%s%s.%s.%d", prefix, b.Hash, j.Task.Key(), j.Seed)
}

// piece is a message of work: each of the tasks with each of the seeds.
type piece struct {
	Build Build    `json:"build"`
	Tasks []Task   `json:"tasks"`
	Seeds []uint64 `json:"seeds"`
}

// jobs returns the piece's jobs, ordered by seed.
func (p piece) jobs() []Job {
	var jobs []Job
	for _, seed := range p.Seeds {
		for _, task := range p.Tasks {
			jobs = append(jobs, Job{task, seed})
		}
	}
	return jobs
}

// exists reports whether a stream holds a message with the subject.
func exists(ctx context.Context, stream jetstream.Stream, subject string) (bool, error) {
	_, err := stream.GetLastMsgForSubject(ctx, subject)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return false, nil
	}
	return err == nil, err
}

// put publishes to a stream with one message per subject. An existing message counts as success.
func (q *Queue) put(ctx context.Context, retryTimeout time.Duration, stream, subject string, content []byte) error {
	return q.retry(ctx, retryTimeout, func(ctx context.Context) error {
		_, err := q.stream.Publish(ctx, subject, content)
		if err == nil {
			return nil
		}
		into, unknown := q.stream.Stream(ctx, stream)
		if unknown != nil {
			return errors.Join(err, unknown)
		}
		isStored, unknown := exists(ctx, into, subject)
		if isStored {
			return nil // by another worker or an earlier attempt
		}
		return errors.Join(err, unknown)
	})
}
