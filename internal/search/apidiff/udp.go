package apidiff

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"

	"muster/model/api"
	"muster/model/difference"
)

// listen starts to receive and acknowledge pushes over UDP, unless the client already does.
func (c *client) listen() error {
	if c.datagrams != nil {
		return nil
	}
	socket, err := c.machine.ListenUDP(c.sequence.udpPort())
	if err != nil {
		return err
	}
	c.datagrams = &inbox{}
	c.start(func() {
		content := make([]byte, 64<<10)
		for c.await(never, socket.Readable) == nil {
			n, from, err := socket.ReadFrom(content)
			if err != nil {
				return
			}
			push := decodeDatagram(content[:n])
			ack := map[string]any{"type": "push-ack", "lastRefTime": push["lastRefTime"], "data": ""}
			_, _ = socket.WriteTo([]byte(difference.Encode(ack)), from) // a lost acknowledgement only repeats the push
			c.datagrams.put(subjectOf(push["data"]), push)
		}
	})
	return nil
}

// decodeDatagram returns a push, with the JSON in its member data decoded.
func decodeDatagram(content []byte) map[string]any {
	if reader, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
		if text, err := io.ReadAll(io.LimitReader(reader, maxBody)); err == nil {
			content = text
		}
	}
	push := decodeObject(content)
	if data, is := push["data"].(string); is {
		push["data"] = decodeObject([]byte(data))
	}
	return push
}

// decodeObject decodes a JSON object. Anything else becomes the member "malformed".
func decodeObject(text json.RawMessage) map[string]any {
	var object map[string]any
	if api.DecodeSteps(text, &object) != nil || object == nil {
		return map[string]any{"malformed": string(text)}
	}
	return object
}
