package connected

import (
	"context"
	"reflect"
	"time"

	"muster/model"
	"muster/model/sleep"
)

// The times of Options.QuerySubscribed (client/naming/core/ServiceInfoUpdateService).
const (
	// minQueryPause precedes the first query. It doubles with each failure or empty list, up to maxQueryPause.
	minQueryPause = time.Second
	maxQueryPause = time.Minute
	// cachePeriods is the usual pause, as a multiple of the list's cacheMillis.
	cachePeriods = 6
)

// startPolling starts the periodic query of a subscription, if the client has that option. The caller holds the lock.
func (c *Client) startPolling(key subscriptionKey, s *subscription) {
	if c.options.QuerySubscribed && c.lifetime.Err() == nil {
		c.working.Go(func() { c.poll(c.lifetime, key, s) })
	}
}

// poll queries a service until its subscription or ctx ends. It skips a query if a list has arrived during the pause.
func (c *Client) poll(ctx context.Context, key subscriptionKey, s *subscription) {
	wait := minQueryPause
	backoff := minQueryPause
	var last subscription
	for first := true; ; first = false {
		sleep.For(ctx, wait)
		c.gate.pass()
		current, active := c.stateOf(key, s)
		if !active || ctx.Err() != nil {
			return
		}
		due := first || current.updates == last.updates
		failed := due && !c.refresh(ctx, key, s, current.updates)
		last, _ = c.stateOf(key, s)
		if failed || len(last.held.Instances) == 0 {
			backoff = min(2*backoff, maxQueryPause)
			wait = backoff
		} else {
			backoff = minQueryPause
			wait = min(max(cachePeriods*last.held.CacheFor, minQueryPause), maxQueryPause)
		}
	}
}

// stateOf returns a copy of a subscription, and whether it has neither ended nor been replaced.
func (c *Client) stateOf(key subscriptionKey, s *subscription) (state subscription, active bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return *s, c.subscriptions[key] == s
}

// refresh queries a subscribed service and reports whether that succeeded. updates is the subscription's count before
// the query. The response is ignored if another list has overtaken it.
func (c *Client) refresh(ctx context.Context, key subscriptionKey, s *subscription, updates int) bool {
	var response QueryServiceResponse
	request := ServiceQueryRequest{named: name(key.service), Cluster: key.clusters}
	answer, on := c.request(ctx, request, &response, false)
	listed, answer := listing(response.ServiceInfo, key.service, answer)
	if answer.Outcome != model.OK {
		return false
	}
	listed.Clusters = key.clusters
	c.mu.Lock()
	defer c.mu.Unlock()
	latest := c.subscriptions[key] == s && s.updates == updates
	differs := s.of == "" || !reflect.DeepEqual(listed.Instances, s.held.Instances)
	if latest && differs {
		c.take(s, Update{Listing: listed, Server: answer.Node}, on)
	}
	return true
}
