package natsclient

import (
	"context"
	"errors"
	"fmt"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"muster/model/sleep"
	"muster/registries"
)

// lease is what a client knows of the key of an ephemeral instance.
//
// A write that has timed out may still arrive, long after later ones. So each write expects the key's last revision,
// and the server refuses it once another write has succeeded:
//
//	renew v1, expects 7     [---- times out ----]- - - - - - - - - - - -> refused: the key is at 8
//	register v2, expects 7                        [-- revision 8 --]
type lease struct {
	key string
	// turn is full during a call. It guards the fields below, and keeps a renewal from overtaking a later call.
	turn chan struct{}
	// value is that of the newest registration that may have taken effect. It is nil if the instance is not registered.
	value []byte
	// revision is the key's last known revision. It is 0 if the bucket seems to hold nothing for the key.
	revision uint64
}

// conflictPause is the time between two attempts while the server has not yet committed another write of the key.
const conflictPause = 50 * time.Millisecond

// withLease calls do with the lease of a key, once the client's earlier calls for that key have returned.
func (c *client) withLease(ctx context.Context, key string, do func(*lease) error) error {
	c.mutex.Lock()
	l := c.leases[key]
	if l == nil {
		l = &lease{key: key, turn: make(chan struct{}, 1)}
		c.leases[key] = l
	}
	c.mutex.Unlock()
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
		return do(l)
	case <-ctx.Done():
		return fmt.Errorf("%w: waiting for an earlier call for the instance: %w", registries.ErrNotDone, ctx.Err())
	}
}

// register writes a value that expires.
func (l *lease) register(ctx context.Context, at connection, value []byte, life time.Duration) error {
	err := l.write(ctx, at, value, life)
	// After an unknown outcome, lists may show the new value. A renewal of the old one would then be a step back.
	mayReplace := l.value != nil && !errors.Is(err, registries.ErrNotDone)
	if err == nil || mayReplace {
		l.value = value
	}
	return err
}

// renew writes the value again.
func (l *lease) renew(ctx context.Context, at connection, life time.Duration) error {
	if l.value == nil {
		return registries.ErrNotRegistered
	}
	return l.write(ctx, at, l.value, life)
}

// deregister deletes the key.
func (l *lease) deregister(ctx context.Context, at connection) error {
	l.value = nil
	return l.write(ctx, at, nil, 0)
}

// write stores a value with a time to live, or a delete marker if value is nil. A refused attempt is repeated with the
// revision that the server names. That follows an expiry, an unknown outcome or another client's write.
//
// A refused attempt may still have had an effect: a former leader may answer it while its successor stores it.
func (l *lease) write(ctx context.Context, at connection, value []byte, life time.Duration) error {
	for repeated := false; ; repeated = true {
		message := natsgo.NewMsg(subjectPrefix + l.key)
		options := []jetstream.PublishOpt{jetstream.WithExpectLastSequencePerSubject(l.revision)}
		// A key returns to revision 0 when the marker of its expiry is dropped, and a late value that expects 0 would
		// then be accepted. So a new key gets a revision from a delete marker first.
		isPlaceholder := value != nil && l.revision == 0
		if value == nil || isPlaceholder {
			message.Header.Set(operationHeader, "DEL")
		} else {
			message.Data = value
			options = append(options, jetstream.WithMsgTTL(life))
		}
		ack, err := at.js.PublishMsg(ctx, message, options...)
		switch current, refused := conflict(err, l.revision); {
		case err == nil:
			l.revision = ack.Sequence
			if !isPlaceholder {
				return nil
			}
		case !refused && repeated:
			return forbidden(at.js.Conn(), err)
		case !refused:
			return explain(forbidden(at.js.Conn(), err))
		case current != l.revision:
			l.revision = current
		default:
			if !sleep.For(ctx, conflictPause) {
				return fmt.Errorf("another write of the key is pending: %w", err)
			}
		}
	}
}

// conflict reports whether a write was refused for the revision that it expected. current is the key's revision, or
// expected if the server names none.
func conflict(err error, expected uint64) (current uint64, refused bool) {
	answer, answered := errors.AsType[*jetstream.APIError](err)
	if !answered {
		return expected, false
	}
	if answer.ErrorCode != jetstream.JSErrCodeStreamWrongLastSequence {
		return expected, answer.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequenceConstant
	}
	// The protocol has no field for the revision. A read would need more than the write does: a direct get may go to a
	// stale or unreachable replica, and any other get needs a leader of the cluster's metadata.
	_, err = fmt.Sscanf(answer.Description, "wrong last sequence: %d", &current)
	return current, err == nil
}
