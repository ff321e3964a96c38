package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
)

// Send sends a request as it is given. target is a path from the root with its encoded query, and form an encoded form
// or "". Every answer with a status of 2xx counts as a success, except for a broken JSON object.
func (c *Client) Send(ctx context.Context, route Route, method, target, form string) Answer {
	var received string
	answer := c.call(ctx, route, request{
		method: method, path: target, body: form, raw: true, write: method != http.MethodGet,
		accept: func(body []byte) error {
			if bytes.HasPrefix(body, []byte(`{"`)) && !json.Valid(body) {
				return fmt.Errorf("the answer must be valid JSON, got %s", quote(body))
			}
			received = string(body)
			return nil
		},
	})
	answer.Body = received
	return answer
}
