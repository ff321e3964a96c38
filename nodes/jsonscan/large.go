package jsonscan

import (
	"encoding/json"
	"slices"
)

// UnmarshalLarge is json.Unmarshal for an object in which one field holds most of the text. raw must be the part of
// into that receives that field. Afterwards it may refer to text.
func UnmarshalLarge(text []byte, into any, field string, raw *json.RawMessage) error {
	s := New(text)
	var value []byte
	end := 0
	for range s.Object([]string{field}) {
		value = s.Value()
		end = s.at
	}
	if !s.Ended() || value == nil {
		return json.Unmarshal(text, into)
	}
	err := json.Unmarshal(slices.Concat(text[:end-len(value)], []byte("0"), text[end:]), into)
	*raw = value
	return err
}
