package connected

import (
	"context"
	"fmt"

	"muster/nodes/client"
	"muster/nodes/rpc"
)

// rawRequest is a request that is encoded already. answer receives the body of the response.
type rawRequest struct {
	name, body string
	answer     *string
}

// Send sends a request of a type, such as InstanceRequest, with a JSON body as it is given. The client does not repeat
// it after a reconnect. A ConnectionSetupRequest ignores the body: it sets up a new stream, and then ends the old one.
func (c *Client) Send(ctx context.Context, name, body string) client.Answer {
	var received string
	answer, _ := c.request(ctx, rawRequest{name, body, &received}, new(rpc.ErrorResponse), true)
	if answer.Err == nil {
		answer.Body = received
	}
	return answer
}

// replaceStream sets up a new stream, and then ends the old one.
func (n *connection) replaceStream(ctx context.Context) error {
	old := n.stream.Load()
	if err := n.openStream(ctx); err != nil {
		n.end(err) // the node may use either stream
		return fmt.Errorf("set up another stream: %w", err)
	}
	return old.CloseSend()
}

// nameOf returns the type of a request.
func nameOf(request any) string {
	if raw, is := request.(rawRequest); is {
		return raw.name
	}
	return rpc.TypeName(request)
}
