// Package pool runs work on a fixed number of goroutines.
package pool

import (
	"context"
	"iter"
	"sync"
)

// Ordered calls do for each input on up to workers goroutines, and yields the results in the order of the inputs.
//
// It takes an input only when fewer than 1 + ahead × (workers − 1) results are outstanding, and yields a result only
// when that limit is reached, or when the inputs have ended. So which results an input may depend on is a function of
// workers and ahead, never of timing. With at most one worker, do runs on the caller's goroutine.
//
// When the loop over the results ends, Ordered cancels the context of the running calls and waits for them.
func Ordered[In, Out any](
	ctx context.Context, workers, ahead int, inputs iter.Seq[In], do func(context.Context, In) Out,
) iter.Seq[Out] {
	return func(yield func(Out) bool) {
		if workers <= 1 {
			for input := range inputs {
				if !yield(do(ctx, input)) {
					break
				}
			}
			return
		}
		queue, stopped := make(chan func(), 1+ahead*(workers-1)), make(chan struct{})
		ctx, cancel := context.WithCancel(ctx)
		var running sync.WaitGroup
		defer func() {
			close(stopped)
			close(queue)
			cancel()
			running.Wait()
		}()
		for range workers {
			running.Go(func() {
				for call := range queue {
					select {
					case <-stopped:
					default:
						call()
					}
				}
			})
		}
		var outstanding []chan Out
		for input := range inputs {
			result := make(chan Out, 1)
			queue <- func() { result <- do(ctx, input) }
			if outstanding = append(outstanding, result); len(outstanding) < cap(queue) {
				continue
			}
			if !yield(<-outstanding[0]) {
				return
			}
			outstanding = outstanding[1:]
		}
		for _, result := range outstanding {
			if !yield(<-result) {
				return
			}
		}
	}
}

// Each calls do for each input, starting them in order and up to workers at a time, and waits for all. do may end its
// goroutine, as testing.T.Run does when a subtest fails its parent.
func Each[In any](workers int, inputs []In, do func(In)) {
	slots := make(chan struct{}, max(workers, 1))
	var running sync.WaitGroup
	for _, input := range inputs {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			do(input)
		})
	}
	running.Wait()
}
