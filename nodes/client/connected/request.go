package connected

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"muster/model"
	"muster/model/sleep"
	"muster/nodes/client"
	"muster/nodes/rpc"
)

// retryDelay is the pause before an unsent request is retried.
const retryDelay = 100 * time.Millisecond

// request waits for a connection and sends a request, within the client's timeout. It retries only if the request was
// not sent, or if the token was refused and can be renewed. on is the id of the connection used, or "" if nothing was
// sent.
func (c *Client) request(
	ctx context.Context, request any, response rpc.Response, write bool,
) (answer client.Answer, on string) {
	limited, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	for {
		n, err := c.connection(limited)
		if err != nil {
			index, _ := c.Server()
			err = fmt.Errorf("%s: not connected within %v: %w", nameOf(request), c.options.Timeout, err)
			return client.Answer{Outcome: model.Fail, Node: index, Err: err}, on
		}
		token, err := c.options.Session.Token(limited)
		if err != nil {
			err = fmt.Errorf("%s: %w", nameOf(request), err)
			return client.Answer{Outcome: model.Fail, Node: n.server, Err: err}, on
		}
		err = n.callWith(limited, token, request, response)
		if err != nil {
			n.suspect(err)
		}
		if code(err) == rpc.CodeForbidden && c.options.Session.Refused(token) {
			continue
		}
		if errors.Is(err, rpc.ErrNotSent) && limited.Err() == nil {
			sleep.For(limited, retryDelay)
			continue
		}
		answer = client.Answer{Outcome: outcome(err, write), Node: n.server, Status: code(err), Err: err}
		if !errors.Is(err, rpc.ErrNotSent) {
			on = n.id
		}
		return answer, on
	}
}

// suspect reacts to a failed request. It ends a connection that the node does not know, and requests a health check if
// there was no response.
func (n *connection) suspect(err error) {
	var answered *rpc.Error
	switch {
	case unregistered(err):
		n.end(err)
	case !errors.As(err, &answered):
		n.doubted()
	}
}

// outcome classifies a request's error. A refusal had no effect. After code 500 or no response, a write's outcome is
// unknown.
func outcome(err error, write bool) model.Phase {
	var answered *rpc.Error
	switch {
	case err == nil:
		return model.OK
	case !write || errors.Is(err, rpc.ErrNotSent):
		return model.Fail
	case errors.As(err, &answered) &&
		(answered.Code != rpc.CodeServer || strings.HasPrefix(answered.Message, refusedParameter)):
		return model.Fail
	}
	return model.Unknown
}

// refusedParameter begins the message of a request that was refused before anything was done (ParamCheckRule).
const refusedParameter = "Param check invalid:"

// code returns the response's code, 200 for success, or 0 if there was no response.
func code(err error) int {
	var answered *rpc.Error
	switch {
	case err == nil:
		return http.StatusOK
	case errors.As(err, &answered):
		return answered.Code
	}
	return 0
}
