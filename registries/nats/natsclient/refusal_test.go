package natsclient

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"muster/registries"
)

// formerLeader refuses every write, because it has one of its own that it cannot commit.
type formerLeader struct{ jetstream.JetStream }

func (formerLeader) PublishMsg(context.Context, *natsgo.Msg, ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	return nil, &jetstream.APIError{ErrorCode: jetstream.JSErrCodeStreamWrongLastSequenceConstant}
}

func TestARefusedWriteHasAnUnknownOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		l := &lease{key: "a", value: []byte("old"), revision: 7}
		err := l.register(ctx, connection{js: formerLeader{}}, []byte("new"), time.Minute)
		require.Error(t, err)
		require.NotErrorIs(t, err, registries.ErrNotDone)
		require.Equal(t, "new", string(l.value), "a renewal must not bring the old value back")
	})
}
