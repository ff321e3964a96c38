package sweep

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"time"
)

// A piece holds 1/shares of the remaining seeds, at most maxSeeds. Pieces thus shrink towards the end, and workers
// finish together.
const (
	maxSeeds = 16
	shares   = 512
)

// maxWaiting limits the queued pieces, so that the queue's size is independent of the number of seeds.
const maxWaiting = 2048

// supply queues the unfinished jobs until ctx ends or the queue fails. If the queue empties first, it may have lost
// pieces in a crash, so the missing jobs are queued again.
func (q *Queue) supply(ctx context.Context, plan Plan, done *jobSet) (err error) {
	for err == nil {
		if err = q.handOut(ctx, plan, done); err == nil {
			err = q.await(ctx, longestPause, func(waiting, taken int) bool { return waiting+taken == 0 })
		}
	}
	return fmt.Errorf("handing out work: %w", err)
}

// handOut queues all work that is not done yet.
func (q *Queue) handOut(ctx context.Context, plan Plan, done *jobSet) error {
	room := 0
	hasRoom := func(waiting, _ int) bool {
		room = maxWaiting - waiting
		return room >= maxWaiting/4
	}
	for at := 0; at < plan.Seeds; {
		count := min(max((plan.Seeds-at)/shares, 1), maxSeeds)
		for _, group := range plan.Groups {
			p := piece{Build: plan.Build, Tasks: group}
			for i := range count {
				seed := plan.First + uint64(at+i)
				for _, task := range group {
					if !done.has(Job{task, seed}) {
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
			if room == 0 {
				if err := q.await(ctx, 0, hasRoom); err != nil {
					return err
				}
			}
			room--
			if err := q.put(ctx, retryTimeout, workStream, workSubject+rand.Text(), text); err != nil {
				return err
			}
		}
		at += count
	}
	return nil
}

// await polls the counts of waiting and taken pieces, starting after pause, until ready returns true.
func (q *Queue) await(ctx context.Context, pause time.Duration, ready func(waiting, taken int) bool) (err error) {
	for is := false; !is && err == nil; pause = longestPause {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		err = q.retry(ctx, retryTimeout, func(ctx context.Context) error {
			consumer, err := q.stream.Consumer(ctx, workStream, workers)
			is = err == nil && ready(int(consumer.CachedInfo().NumPending), consumer.CachedInfo().NumAckPending)
			return err
		})
	}
	return err
}
