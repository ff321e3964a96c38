package rpc

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"google.golang.org/protobuf/types/known/anypb"
)

// TypeName returns a message's name on the wire: its Go type name, which matches Nacos's Java class name.
func TypeName(message any) string {
	t := reflect.TypeOf(message)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.Name()
}

// Attached is a message that encodes its large last field itself. With a json.Marshaler, encoding/json would validate
// the field again, which takes longer than all the rest.
type Attached interface {
	// Attachment returns the field's name, its estimated size, and a function that appends its JSON, or nil to omit it.
	// The struct must hide the field (`json:"-"`) and have another that is always present.
	Attachment() (field string, size int, write func([]byte) []byte)
}

// Shared is a message whose last field's bytes are shared with other messages.
type Shared interface {
	// Shared returns the field's name and its JSON, which must not be modified. The struct must hide the field.
	Shared() (field string, value []byte)
}

// outgoing is a payload whose body continues in rest.
type outgoing struct {
	*Payload
	rest []byte
}

// size returns the length of the body.
func (l outgoing) size() int { return len(l.Body.Value) + len(l.rest) }

// newOutgoing encodes a message without copying its Shared field.
func newOutgoing(message any) (outgoing, error) {
	payload, err := Encode(message)
	shared, can := message.(Shared)
	if err != nil || !can {
		return outgoing{Payload: payload}, err
	}
	field, value := shared.Shared()
	body := payload.Body.Value
	payload.Body.Value = append(append(append(body[:len(body)-1], `,"`...), field...), `":`...)
	return outgoing{payload, value}, nil
}

// encodeBody writes a message as JSON.
func encodeBody(message any) ([]byte, error) {
	body, err := json.Marshal(message)
	attached, has := message.(Attached)
	if err != nil || !has {
		return body, err
	}
	field, size, write := attached.Attachment()
	if write == nil {
		return body, nil
	}
	whole := (*bodies.Get(len(body) + len(field) + size + len(`,"":}`)))[:0]
	whole = append(whole, body[:len(body)-1]...)
	whole = append(append(append(whole, `,"`...), field...), `":`...)
	return append(write(whole), '}'), nil
}

// Encode returns the payload of a request or response, which must be a JSON-encodable struct.
func Encode(message any) (*Payload, error) {
	body, err := encodeBody(message)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", TypeName(message), err)
	}
	return &Payload{Metadata: &Metadata{Type: TypeName(message)}, Body: &anypb.Any{Value: body}}, nil
}

// Plain is a message with a fast path for decoding simple JSON (see package jsonscan).
type Plain interface {
	// ReadPlain decodes a body as encoding/json would, or returns false and leaves the message unchanged.
	ReadPlain(body []byte) bool
}

// Bounded is a message whose body is checked before decoding, because a short text can decode to a large value.
type Bounded interface {
	// Bound returns an error, such as an *Error, if the body must not be decoded.
	Bound(body []byte) error
}

var errNull = errors.New("the body must be a JSON object, got null")

// decodeBody reads a JSON body that a member sent into a message.
func decodeBody(body []byte, into any) error { return readBody(body, into, json.Unmarshal) }

// readBody decodes a body with read, unless the message's fast path succeeds.
func readBody(body []byte, into any, read func([]byte, any) error) error {
	if string(body) == "null" {
		return errNull
	}
	if message, bounded := into.(Bounded); bounded {
		if err := message.Bound(body); err != nil {
			return err
		}
	}
	if message, can := into.(Plain); can && message.ReadPlain(body) {
		return nil
	}
	if err := read(body, into); err != nil {
		return fmt.Errorf("body of %s: %w", TypeName(into), err)
	}
	return nil
}
