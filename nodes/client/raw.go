package client

import (
	"context"
	"net/http"
)

// Send sends a request as it is given. target is a path from the root with its encoded query, and form an encoded form
// or "". Every answer with a status of 2xx counts as a success.
func (c *Client) Send(ctx context.Context, route Route, method, target, form string) Answer {
	return c.call(ctx, route, request{
		method: method, path: target, body: form, raw: true, write: method != http.MethodGet,
		accept: func([]byte) error { return nil },
	})
}
