package sweep

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/nats-io/nats.go"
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
	// whoSubject is where the sweep that runs answers with its build, and overSubject where it says that it is over.
	whoSubject  = "muster.who"
	overSubject = "muster.over"
)

// The keys of the work stream's metadata.
const (
	metaHash = "muster-build"
	metaName = "muster-build-name"
)

// Queue is a connection to a NATS server.
type Queue struct {
	connection *nats.Conn
	stream     jetstream.JetStream
	address    string
}

// Login is what a queue wants to see besides the name and password in its address. All may be empty.
type Login struct {
	// Credentials is a file as nsc writes it.
	Credentials string
	// Authority is a file with the certificates of those who may vouch for the server.
	Authority string
}

// answerTime is how long a queue may take to let a client in, or to answer: simulations may keep all processors busy.
const answerTime = 20 * time.Second

// Connect connects to the queue at an address such as nats://name:password@host:4222, or tls://host:4222.
func Connect(address string, login Login) (*Queue, error) {
	shown := address
	if parsed, err := url.Parse(address); err == nil {
		shown = parsed.Redacted()
	}
	options := []nats.Option{
		nats.Name("muster"), nats.Timeout(answerTime), nats.MaxReconnects(-1), nats.ReconnectWait(time.Second),
	}
	if login.Credentials != "" {
		options = append(options, nats.UserCredentials(login.Credentials))
	}
	if login.Authority != "" {
		options = append(options, nats.RootCAs(login.Authority))
	}
	connection, err := nats.Connect(address, options...)
	if err != nil {
		return nil, fmt.Errorf("no queue at %s: %w", shown, err)
	}
	stream, err := jetstream.New(connection, jetstream.WithDefaultTimeout(answerTime))
	if err != nil {
		connection.Close()
		return nil, fmt.Errorf("queue %s: %w", shown, err)
	}
	return &Queue{connection, stream, shown}, nil
}

// Close ends the connection.
func (q *Queue) Close() { q.connection.Close() }

// Build is what results depend on besides the task and the seed.
type Build struct {
	// Hash tells builds apart.
	Hash string
	// Name tells a person which one it is.
	Name string
}

// Task is what is to be done with each seed, in whatever words its maker knows. Results belong to just this text.
type Task string

// Key returns the hash by which results name the task.
func (t Task) Key() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(t)))[:16] }

// Job is a task with one seed.
type Job struct {
	Task Task
	Seed uint64
}

// subject returns where the job's result stands below a prefix.
func (j Job) subject(prefix string, b Build) string {
	return fmt.Sprintf("%s%s.%s.%d", prefix, b.Hash, j.Task.Key(), j.Seed)
}

// piece is a message of work: each of the tasks with each of the seeds.
type piece struct {
	Tasks []Task   `json:"tasks"`
	Seeds []uint64 `json:"seeds"`
}

// jobs of the piece, by seed.
func (p piece) jobs() []Job {
	var jobs []Job
	for _, seed := range p.Seeds {
		for _, task := range p.Tasks {
			jobs = append(jobs, Job{task, seed})
		}
	}
	return jobs
}

// Pauses between attempts at a queue that does not answer.
const (
	firstPause   = 50 * time.Millisecond
	longestPause = 2 * time.Second
)

// insist does something with the queue again and again, since a queue may be restarted at any time. It gives up when
// the context ends, after patience, and if the queue says that it has no room.
func (q *Queue) insist(ctx context.Context, patience time.Duration, do func(context.Context) error) error {
	began := time.Now()
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		attempt, stop := context.WithTimeout(ctx, 10*time.Second)
		err := do(attempt)
		stop()
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case full(err):
			return fmt.Errorf("queue %s has no room: %w", q.address, err)
		case time.Since(began) > patience && errors.Is(err, ErrNoSweep):
			return fmt.Errorf("%w at %s for %v", err, q.address, patience)
		case time.Since(began) > patience:
			return fmt.Errorf("queue %s did not answer for %v: %w", q.address, patience, err)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
}

// Codes by which JetStream says that it cannot store any more.
const (
	codeNoResources = 10023
	codeNoStorage   = 10047
	codeNotStored   = 10077
)

func full(err error) bool {
	var said *jetstream.APIError
	return errors.As(err, &said) &&
		(said.ErrorCode == codeNoResources || said.ErrorCode == codeNoStorage || said.ErrorCode == codeNotStored)
}

// there reports whether a stream holds a message of a subject.
func there(ctx context.Context, stream jetstream.Stream, subject string) (bool, error) {
	_, err := stream.GetLastMsgForSubject(ctx, subject)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return false, nil
	}
	return err == nil, err
}

// Keep stores more of a job's result than goes into a message.
func (q *Queue) Keep(ctx context.Context, b Build, job Job, content []byte) error {
	bucket, err := q.stream.ObjectStore(ctx, keptBucket)
	if err == nil {
		_, err = bucket.PutBytes(ctx, job.subject("", b), content)
	}
	if err != nil {
		return fmt.Errorf("keeping a result in the queue: %w", err)
	}
	return nil
}

// Kept returns what Keep stored.
func (q *Queue) Kept(ctx context.Context, b Build, job Job) ([]byte, error) {
	bucket, err := q.stream.ObjectStore(ctx, keptBucket)
	if err != nil {
		return nil, fmt.Errorf("what the queue has kept: %w", err)
	}
	return bucket.GetBytes(ctx, job.subject("", b))
}
