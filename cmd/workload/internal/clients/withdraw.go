package clients

import (
	"context"
	"sync"
	"time"
)

// withdrawTimeout limits the withdrawal of all instances. Any remaining instance expires.
const withdrawTimeout = 5 * time.Second

// withdraw deregisters the instances of a driver's ephemeral clients once the run is over. It records nothing.
func withdraw(actors []actor) {
	ctx, cancel := context.WithTimeout(context.Background(), withdrawTimeout)
	defer cancel()
	var working sync.WaitGroup
	add := func(c *ephemeralClient) {
		if c != nil && c.Driven != nil {
			working.Go(func() {
				for _, one := range c.all {
					one.withdraw(ctx)
				}
			})
		}
	}
	for _, a := range actors {
		switch a := a.(type) {
		case *ephemeralClient:
			add(a)
		case *pacer:
			for _, l := range a.lanes {
				add(l.provider)
			}
		}
	}
	working.Wait()
}

// withdraw tries each node until one deregisters the instance.
func (c *ephemeralClient) withdraw(ctx context.Context) {
	for range c.Nodes {
		attempt, cancel := context.WithTimeout(ctx, withdrawTimeout/2)
		err := c.Driven.Deregister(attempt, c.Preferred, c.service, c.instance)
		cancel()
		if err == nil {
			return
		}
		c.MoveOn()
	}
}
