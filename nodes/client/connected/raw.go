package connected

import (
	"context"

	"muster/nodes/client"
	"muster/nodes/rpc"
)

// rawRequest is a request that is encoded already.
type rawRequest struct{ name, body string }

// Send sends a request of a type, such as InstanceRequest, with a JSON body as it is given. The client does not repeat
// it after a reconnect.
func (c *Client) Send(ctx context.Context, name, body string) client.Answer {
	answer, _ := c.request(ctx, rawRequest{name, body}, new(rpc.ErrorResponse), true)
	return answer
}

// nameOf returns the type of a request.
func nameOf(request any) string {
	if raw, is := request.(rawRequest); is {
		return raw.name
	}
	return rpc.TypeName(request)
}
