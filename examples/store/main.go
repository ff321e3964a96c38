// Command store is a replicated key-value store without a leader, after Attiya, Bar-Noy and Dolev (1995). Any node
// answers GET /KEY and POST /KEY with the help of a majority. The flag -bug plants one of three mistakes.
package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

var (
	id    = flag.Int("id", 1, "this node's `number` among the peers, from 1")
	peers = flag.String("peers", "localhost", "the `hosts` of all nodes, separated by commas")
	data  = flag.String("data", "/data", "the `folder` for the values")
	bug   = flag.String("bug", "", "the `mistake` to make: clock, fsync or write-back")
)

// entry is a value with its place in the order of all writes to a key.
type entry struct {
	Version int64
	Value   string
}

func (e entry) compare(other entry) int {
	return cmp.Or(cmp.Compare(e.Version, other.Version), cmp.Compare(e.Value, other.Value))
}

func main() {
	flag.Parse()
	log.SetFlags(0)
	if !slices.Contains([]string{"", "clock", "fsync", "write-back"}, *bug) {
		log.Fatalf("-bug must be clock, fsync or write-back, got %q", *bug)
	}
	local, err := openReplica(*data)
	if err != nil {
		log.Fatal(err)
	}
	log.Printf("started with %d keys", len(local.entries))
	n := node{local: local, peers: strings.Split(*peers, ",")}
	http.HandleFunc("GET /{key}", answer(n.read))
	http.HandleFunc("POST /{key}", answer(n.write))
	http.HandleFunc("PUT /{key}", answer(n.replicate))
	log.Fatal(http.ListenAndServe(":80", nil))
}

// answer makes an HTTP handler of a function from a key and a request body to a response body.
func answer(handle func(key string, body []byte) ([]byte, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil {
			body, err = handle(r.PathValue("key"), body)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.Write(body)
	}
}

type node struct {
	local *replica
	peers []string
}

// read returns the newest value of a majority.
func (n node) read(key string, _ []byte) ([]byte, error) {
	newest, agreed, err := n.exchange(key, entry{})
	// The value may be from an unfinished write. Unless a majority has it, the next read could miss it.
	if err == nil && !agreed && *bug != "write-back" {
		_, _, err = n.exchange(key, newest)
	}
	return []byte(newest.Value), err
}

// write stores a value on a majority, with a version above those of all finished writes.
func (n node) write(key string, value []byte) ([]byte, error) {
	newest, _, err := n.exchange(key, entry{})
	if err != nil {
		return nil, err
	}
	next := entry{newest.Version + 1, string(value)}
	if *bug == "clock" {
		next.Version = time.Now().UnixNano()
	}
	_, _, err = n.exchange(key, next)
	return nil, err
}

// exchange offers an entry to all nodes, and waits for a majority. It returns the newest entry that those have then,
// and whether all of them have that.
func (n node) exchange(key string, offered entry) (newest entry, agreed bool, err error) {
	answers := make(chan entry, len(n.peers))
	for i, peer := range n.peers {
		go func() {
			merge := func(key string, e entry) (entry, error) { return mergeAt(peer, key, e) }
			if i+1 == *id {
				merge = n.local.merge
			}
			if has, err := merge(key, offered); err == nil {
				answers <- has
			}
		}()
	}
	var all []entry
	for late := time.After(timeout); len(all) <= len(n.peers)/2; {
		select {
		case has := <-answers:
			all = append(all, has)
		case <-late:
			return entry{}, false, errors.New("no majority")
		}
	}
	newest = slices.MaxFunc(all, entry.compare)
	return newest, slices.MinFunc(all, entry.compare) == newest, nil
}

// timeout is how long a node waits for its peers.
const timeout = 500 * time.Millisecond

// mergeAt calls replica.merge on another node.
func mergeAt(peer, key string, e entry) (has entry, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	body, _ := json.Marshal(e)
	address := "http://" + peer + "/" + url.PathEscape(key)
	request, err := http.NewRequestWithContext(ctx, "PUT", address, bytes.NewReader(body))
	if err != nil {
		return has, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return has, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return has, fmt.Errorf("%s: %s", peer, response.Status)
	}
	err = json.NewDecoder(response.Body).Decode(&has)
	return has, err
}

// replicate is the other end of mergeAt.
func (n node) replicate(key string, body []byte) ([]byte, error) {
	var e entry
	err := json.Unmarshal(body, &e)
	if err == nil {
		e, err = n.local.merge(key, e)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(e)
}
