package sweep

import (
	"context"
	"strconv"
	"strings"
	"sync"

	"github.com/nats-io/nats.go/jetstream"
)

// jobSet is a set of jobs that goroutines may share.
type jobSet struct {
	mutex sync.Mutex
	bits  map[Job]uint64 // each key covers 64 consecutive seeds
}

func (s *jobSet) has(j Job) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.bits[Job{j.Task, j.Seed / 64}]&(1<<(j.Seed%64)) != 0
}

func (s *jobSet) add(j Job) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.bits[Job{j.Task, j.Seed / 64}] |= 1 << (j.Seed % 64)
}

// collector reads a build's results in order, and reports each result of the plan once.
type collector struct {
	plan     Plan
	tasks    map[string]Task // by their keys
	report   func(Result) bool
	reported jobSet
	// earlier is how many of the next messages were there before the sweep began.
	earlier int
	// left is how many results are still missing.
	left int

	queue    *Queue
	results  jetstream.Stream
	messages jetstream.MessagesContext
	// last is the sequence number of the last message read.
	last uint64
	// link is the connection for which last is valid. A server that lost results in a crash reuses their numbers.
	link context.Context
}

func (q *Queue) newCollector(
	ctx context.Context, plan Plan, results jetstream.Stream, report func(Result) bool,
) (c *collector, err error) {
	c = &collector{plan: plan, tasks: map[string]Task{}, report: report, queue: q, results: results}
	c.reported.bits = map[Job]uint64{}
	for _, group := range plan.Groups {
		for _, task := range group {
			c.tasks[task.Key()] = task
		}
	}
	c.left = len(c.tasks) * plan.Seeds
	c.earlier, err = c.open(ctx)
	return c, err
}

// open starts reading after the last message, or from the first after a disconnect. It returns the number of pending
// messages.
func (c *collector) open(ctx context.Context) (pending int, err error) {
	err = c.queue.retry(ctx, retryTimeout, func(ctx context.Context) error {
		if link := c.queue.currentLink(); link != c.link {
			c.link, c.last = link, 0
		}
		consumer, err := c.results.OrderedConsumer(ctx, jetstream.OrderedConsumerConfig{
			FilterSubjects: []string{resultSubject + c.plan.Build.Hash + ".>", givenUp + c.plan.Build.Hash + ".>"},
			DeliverPolicy:  jetstream.DeliverByStartSequencePolicy, OptStartSeq: c.last + 1,
			MaxResetAttempts: 1, // the library would retry forever and ignore the context
		})
		if err != nil {
			return err
		}
		pending = int(consumer.CachedInfo().NumPending)
		c.messages, err = consumer.Messages()
		return err
	})
	return pending, err
}

func (c *collector) close() {
	if c.messages != nil {
		c.messages.Stop()
		c.messages = nil
	}
}

// read waits for the next message. It fails once the connection has broken.
func (c *collector) read(ctx context.Context) (message jetstream.Msg, err error) {
	err = c.queue.attempt(ctx, retryTimeout, func(ctx context.Context) error {
		if err := c.link.Err(); err != nil {
			return err // it broke between two reads, and the library would resume after the last number
		}
		if message, err = c.messages.Next(jetstream.NextContext(ctx)); err != nil {
			return err
		}
		about, err := message.Metadata()
		if err == nil {
			c.last = about.Sequence.Stream
		}
		return err
	})
	return message, err
}

// next reads one message and reports it if it is a new result of the plan. After a read error it reopens the stream
// instead.
func (c *collector) next(ctx context.Context) error {
	message, err := c.read(ctx)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		c.close()
		pending, err := c.open(ctx)
		if c.earlier > 0 { // no work has been handed out yet
			c.earlier = pending
		}
		return err
	}
	job, planned := c.jobOf(message.Subject())
	result := Result{Job: job, Content: message.Data(), Earlier: c.earlier > 0}
	c.earlier = max(c.earlier-1, 0)
	if !planned || c.reported.has(job) {
		return nil
	}
	if strings.HasPrefix(message.Subject(), givenUp) {
		result.Content, result.GivenUp = nil, string(message.Data())
	}
	c.reported.add(job)
	c.left--
	if !c.report(result) {
		c.left = 0
	}
	return nil
}

// jobOf returns the job of a subject such as muster.result.BUILD.TASK.SEED, and whether it is one of the plan's.
func (c *collector) jobOf(subject string) (job Job, planned bool) {
	words := strings.Split(subject, ".")
	if len(words) != 5 {
		return Job{}, false
	}
	task, known := c.tasks[words[3]]
	seed, err := strconv.ParseUint(words[4], 10, 64)
	return Job{task, seed}, err == nil && known && seed-c.plan.First < uint64(c.plan.Seeds) // seeds may wrap around
}
