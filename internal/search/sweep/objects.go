package sweep

import (
	"context"
	"errors"
	"fmt"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// ErrNotKept is returned by Kept if nothing was stored for the job.
var ErrNotKept = jetstream.ErrObjectNotFound

// filePrefix separates the files of plans from the stored outputs of jobs.
const filePrefix = "file."

// Keep stores a job's output that is too large for a message, unless it is stored already.
func (q *Queue) Keep(ctx context.Context, b Build, job Job, content []byte) error {
	if err := q.store(ctx, job.subject("", b), content); err != nil {
		return fmt.Errorf("storing a result: %w", err)
	}
	return nil
}

// Kept returns what Keep stored. It fails at once if the queue is disconnected.
func (q *Queue) Kept(ctx context.Context, b Build, job Job) (content []byte, err error) {
	if !q.connection.IsConnected() {
		return nil, fmt.Errorf("queue %s: %w", q.address, nats.ErrDisconnected)
	}
	err = q.attempt(ctx, answerTime, func(ctx context.Context) error {
		content, err = q.object(ctx, job.subject("", b))
		return err
	})
	return content, err
}

// File returns one of the files of the sweep's plan.
func (q *Queue) File(ctx context.Context, name string) ([]byte, error) {
	var packed []byte
	err := q.retry(ctx, retryTimeout, func(ctx context.Context) (err error) {
		packed, err = q.object(ctx, filePrefix+name)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("fetching the file %s: %w", name, err)
	}
	return s2.Decode(nil, packed)
}

// offer stores the files of a plan.
func (q *Queue) offer(ctx context.Context, files map[string][]byte) error {
	for name, content := range files {
		//lint:ignore SA1019 S2 is part of the format of stored queues.
		if err := q.store(ctx, filePrefix+name, s2.EncodeBetter(nil, content)); err != nil {
			return fmt.Errorf("storing the file %s: %w", name, err)
		}
	}
	return nil
}

// store stores an object. It does not overwrite an existing one, which may be being read.
func (q *Queue) store(ctx context.Context, name string, content []byte) error {
	return q.retry(ctx, retryTimeout, func(ctx context.Context) error {
		bucket, err := q.stream.ObjectStore(ctx, keptBucket)
		if err != nil {
			return err
		}
		if _, err = bucket.GetInfo(ctx, name); errors.Is(err, jetstream.ErrObjectNotFound) {
			_, err = bucket.PutBytes(ctx, name, content)
		}
		return err
	})
}

func (q *Queue) object(ctx context.Context, name string) ([]byte, error) {
	bucket, err := q.stream.ObjectStore(ctx, keptBucket)
	if err != nil {
		return nil, err
	}
	return bucket.GetBytes(ctx, name)
}
