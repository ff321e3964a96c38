package natsclient

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/nats-io/nats.go"

	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

// responder is a client of model.Responders. It uses no JetStream: each key is the subject of a service, and its value
// is what the service's current instance answers.
type responder struct {
	connection *nats.Conn
	keys       int
}

// instances holds the one subscription to each subject, whichever client made it.
var instances = struct {
	sync.Mutex
	of map[string]*nats.Subscription
}{of: map[string]*nats.Subscription{}}

// Prepare waits for the connection.
func (r responder) Prepare(ctx context.Context, _ string) error {
	return r.connection.FlushWithContext(ctx)
}

func (r responder) Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error) {
	switch call {
	case model.Put:
		if err = r.replace(asked.Key, asked.Value); err == nil {
			err = r.connection.FlushWithContext(ctx) // the server has then processed the subscription
		}
	case model.Range:
		answer.Entries, err = r.askAll(ctx, asked.Store)
	default:
		err = fmt.Errorf("%w: no %s of responders", store.ErrRefused, call)
	}
	return answer, r.connection.ConnectedServerName(), err
}

// replace ends a service's instance and starts another on this connection, as a deployment does.
func (r responder) replace(subject, value string) (err error) {
	instances.Lock()
	defer instances.Unlock()
	if old := instances.of[subject]; old != nil {
		if err := old.Unsubscribe(); err != nil {
			return err
		}
	}
	instances.of[subject], err = r.connection.Subscribe(subject, func(request *nats.Msg) {
		_ = request.Respond([]byte(value)) // if this fails, the request times out
	})
	return err
}

// askAll sends a request to each service, and returns the answers of the services that the server knows.
func (r responder) askAll(ctx context.Context, name string) ([]kv.Entry, error) {
	entries := []kv.Entry{}
	for number := range r.keys {
		subject := store.Key(name, number+1)
		switch reply, err := r.connection.RequestWithContext(ctx, subject, nil); {
		case err == nil:
			entries = append(entries, kv.Entry{Key: subject, Value: string(reply.Data)})
		case !errors.Is(err, nats.ErrNoResponders):
			return nil, err
		}
	}
	return entries, nil
}
