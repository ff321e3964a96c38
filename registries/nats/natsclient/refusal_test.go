package natsclient

import (
	"context"
	"errors"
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

// vanishingLeader refuses some writes, and then is gone.
type vanishingLeader struct {
	formerLeader
	refusals int
}

func (v *vanishingLeader) PublishMsg(
	ctx context.Context, message *natsgo.Msg, _ ...jetstream.PublishOpt,
) (*jetstream.PubAck, error) {
	if v.refusals == 0 {
		return nil, jetstream.ErrNoStreamResponse
	}
	v.refusals--
	return v.formerLeader.PublishMsg(ctx, message)
}

func (*vanishingLeader) Conn() *natsgo.Conn { return &natsgo.Conn{} }

func TestAWriteWithoutAStreamFailsOnlyIfItWasNeverRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for refusals, notDone := range []bool{true, false, false} {
			l := &lease{key: "a", revision: 7}
			at := connection{js: &vanishingLeader{refusals: refusals}}
			err := l.register(t.Context(), at, []byte("new"), time.Minute)
			require.ErrorIs(t, err, jetstream.ErrNoStreamResponse)
			require.Equal(t, notDone, errors.Is(err, registries.ErrNotDone), "after %d refusals", refusals)
		}
	})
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
