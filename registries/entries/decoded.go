package entries

import (
	"encoding/json"
	"sync"
)

// This file remembers decoded JSON. Most lists repeat the entries of the previous one, and decoding them again
// would be the largest part of the clients' work.

// maxValues bounds the number of values in a Cache.
const maxValues = 8192

// DecodeCache holds recently decoded values. The zero value is empty. It is safe for concurrent use.
type DecodeCache[T any] struct {
	mutex  sync.Mutex
	values map[string]*T
}

// Unmarshal returns the value of a JSON text. Callers share it, and must not change it. Errors are those of
// [json.Unmarshal].
func (c *DecodeCache[T]) Unmarshal(text []byte) (*T, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if value, known := c.values[string(text)]; known {
		return value, nil
	}
	value := new(T)
	if err := json.Unmarshal(text, value); err != nil {
		return nil, err
	}
	if c.values == nil || len(c.values) >= maxValues {
		c.values = map[string]*T{}
	}
	c.values[string(text)] = value
	return value, nil
}
