package natsclient

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/kv"
	"muster/registries"
	"muster/registries/store"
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

// refusingBucket refuses each write, and wraps the server's answer as nats.go does.
type refusingBucket struct {
	jetstream.KeyValue
	answer *jetstream.APIError
}

func (b refusingBucket) Create(context.Context, string, []byte, ...jetstream.KVCreateOpt) (uint64, error) {
	return 0, fmt.Errorf("%w: %w", b.answer, jetstream.ErrKeyExists)
}

func (b refusingBucket) Update(context.Context, string, []byte, uint64) (uint64, error) {
	return 0, fmt.Errorf("%w: %w", b.answer, jetstream.ErrKeyRevisionMismatch)
}

func TestOnlyARefusalThatNamesARevisionIsAMismatch(t *testing.T) {
	named := &jetstream.APIError{ErrorCode: 10071, Description: "wrong last sequence: 9"}
	inFlight := &jetstream.APIError{ErrorCode: 10164, Description: "wrong last sequence"}
	for _, c := range []struct {
		refusal  *jetstream.APIError
		expected uint64
		answer   kv.Data
	}{
		{named, 0, kv.Data{Blind: true, Revision: 9}},
		{named, 7, kv.Data{}},
		{inFlight, 0, kv.Data{}},
		{inFlight, 7, kv.Data{}},
	} {
		client := &storeClient{bucket: refusingBucket{answer: c.refusal}}
		answer, _, err := client.Do(t.Context(), model.Swap, kv.Data{Key: "k", Expect: &c.expected})
		require.Error(t, err)
		require.Equal(t, c.refusal == named, errors.Is(err, store.ErrMismatch), c)
		require.Equal(t, c.refusal == named, errors.Is(err, store.ErrRefused), c)
		require.Equal(t, c.answer, answer, c)
	}
}
