package main

import (
	"encoding/json"
	"net/http"
	"strconv"
)

// change is a write to the store. Its JSON is that of a kv.Entry.
type change struct {
	Key, Value, Previous string
	Revision             int
	Created              bool
}

// changes is the history of the store, which is not replicated.
var changes []change

// serveStore appends a change, or returns those from a revision on.
func serveStore(w http.ResponseWriter, r *http.Request) {
	mutex.Lock()
	defer mutex.Unlock()
	if r.Method == http.MethodPut {
		next := change{Revision: len(changes) + 1, Created: true}
		_ = json.NewDecoder(r.Body).Decode(&next)
		for _, earlier := range changes {
			if earlier.Key == next.Key {
				next.Previous = earlier.Value
				next.Created = false
			}
		}
		changes = append(changes, next)
		_ = json.NewEncoder(w).Encode([]change{next})
		return
	}
	from, _ := strconv.Atoi(r.FormValue("from"))
	if mistake == "skips" && from > 20 {
		from++
	}
	_ = json.NewEncoder(w).Encode(changes[min(max(from-1, 0), len(changes)):])
}
