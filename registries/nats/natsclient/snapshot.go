package natsclient

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"muster/model"
	"muster/registries/nats"
)

// subjectPrefix turns a key into its subject in the bucket's stream.
const subjectPrefix = "$KV." + nats.Bucket + "."

// operationHeader marks a message that deletes its key.
const operationHeader = "KV-Operation"

// snapshotQueue is the room for the replies to a snapshot. A server sends at most 1,024 and a status. The library's
// default would allocate half a megabyte for each list.
const snapshotQueue = 2048

// snapshot returns the instances whose keys match a pattern, by key, and the newest revision among those keys.
//
// It uses a direct get of the last message of each subject, which the server isolates from writes. The library lists
// keys by the initial values of a watch instead. It detects their end by counting messages, and so misses keys if
// others are overwritten meanwhile.
func (c connection) snapshot(ctx context.Context, pattern string) (map[string]model.Instance, uint64, error) {
	socket := c.js.Conn()
	replies, err := socket.SubscribeSync(socket.NewInbox())
	if err != nil {
		return nil, 0, err
	}
	defer replies.Unsubscribe()
	request := fmt.Appendf(nil, `{"multi_last":[%q]}`, subjectPrefix+pattern)
	if err := socket.PublishRequest("$JS.API.DIRECT.GET."+nats.Stream, replies.Subject, request); err != nil {
		return nil, 0, err
	}
	instances, revision := map[string]model.Instance{}, uint64(0)
	for {
		reply, err := replies.NextMsgWithContext(ctx)
		if err != nil {
			return nil, 0, err
		}
		header := reply.Header
		switch status, text := header.Get("Status"), header.Get("Description"); {
		case status == "204" && header.Get("Nats-Num-Pending") == "0", status == "404" && text == "No Results":
			return instances, revision, nil
		case status != "":
			return nil, 0, fmt.Errorf("list the keys: status %s %s", status, text)
		}
		key := strings.TrimPrefix(header.Get(natsgo.JSSubject), subjectPrefix)
		sequence, err := strconv.ParseUint(header.Get(natsgo.JSSequence), 10, 64)
		if err != nil {
			return nil, 0, fmt.Errorf("revision of key %s: %w", key, err)
		}
		revision = max(revision, sequence)
		if header.Get(operationHeader) != "" || header.Get(jetstream.MarkerReasonHeader) != "" {
			continue // deleted or expired
		}
		if instances[key], err = parse(key, reply.Data); err != nil {
			return nil, 0, err
		}
	}
}

// parse decodes the value of a key.
func parse(key string, value []byte) (instance model.Instance, err error) {
	if err := json.Unmarshal(value, &instance); err != nil {
		return instance, fmt.Errorf("key %s must hold the JSON of an instance: %w", key, err)
	}
	return instance, nil
}
