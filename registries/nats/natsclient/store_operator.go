package natsclient

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"muster/model"
	"muster/registries/store"
)

// notAPeer is the code of the error for a server that has no replica of the stream.
const notAPeer jetstream.ErrorCode = 10040

// Operate does what nats stream cluster step-down and peer-remove do. Another server replaces a removed peer.
func (c *storeClient) Operate(ctx context.Context, call model.Call, stream string, member store.Member) error {
	if c.load.Store == model.Keys {
		stream = "KV_" + stream
	}
	var subject, request string
	switch call {
	case model.TransferLeader:
		subject = "$JS.API.STREAM.LEADER.STEPDOWN." + stream
	case model.RemoveMember:
		subject, request = "$JS.API.STREAM.PEER.REMOVE."+stream, fmt.Sprintf(`{"peer":%q}`, member.Name)
	default:
		return fmt.Errorf("%w: no %s in NATS", store.ErrRefused, call)
	}
	reply, err := c.js.Conn().RequestWithContext(ctx, subject, []byte(request))
	if err != nil {
		return err
	}
	var response struct{ Error *jetstream.APIError }
	if err := json.Unmarshal(reply.Data, &response); err != nil || response.Error == nil {
		return err
	}
	if response.Error.ErrorCode == notAPeer {
		return fmt.Errorf("%w: %w", store.ErrRefused, response.Error)
	}
	return response.Error
}
