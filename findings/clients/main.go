package clients

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/model"
	"muster/model/kv"
)

// Client is one client's connection, by the official library.
type Client interface {
	// Prepare makes the store that the clients are about to use, if it is not there.
	Prepare(ctx context.Context, store string) error
	// Do does what is asked and returns the answer, and the name of the node that gave it; "" if the library does not
	// say. An error leaves the outcome open, unless it wraps ErrRefused.
	Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error)
}

// ErrRefused is the error of an operation that certainly did nothing.
var ErrRefused = errors.New("refused")

// Connect makes a client that prefers the first of some servers and may go to the others. It does not wait for them.
type Connect func(name string, urls []string, load model.Load) (Client, error)

// play is what the clients of a program share.
type play struct {
	urls    []string
	load    model.Load
	seed    uint64
	connect Connect
	began   time.Time

	mutex  sync.Mutex
	output io.Writer
}

// Main is the main function of a program that plays the clients of one kind of server. It takes the flags --nodes
// NAME=URL,…, --load JSON and --seed NUMBER, and plays until it is killed.
func Main(connect Connect) {
	nodes := flag.String("nodes", "", "the servers: `NAME=URL,…`")
	load := flag.String("load", "", "what the clients do: `JSON` of model.Load")
	p := &play{connect: connect, began: time.Now(), output: os.Stdout}
	flag.Uint64Var(&p.seed, "seed", 1, "what the clients draw their choices from")
	flag.Parse()
	err := json.Unmarshal([]byte(*load), &p.load)
	if err == nil {
		err = p.load.Validate()
	}
	for node := range strings.SplitSeq(*nodes, ",") {
		_, url, found := strings.Cut(node, "=")
		if !found {
			err = errors.Join(err, fmt.Errorf("--nodes: %q: want NAME=URL", node))
		}
		p.urls = append(p.urls, url)
	}
	if err == nil {
		err = p.run()
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// run begins all clients, and returns only if one cannot begin.
func (p *play) run() error {
	for i := range p.load.PersistentClients {
		if err := p.begin(fmt.Sprintf("c%d", i+1), i, (*worker).work); err != nil {
			return err
		}
	}
	if p.load.ObserveInterval > 0 {
		for i := range p.urls {
			if err := p.begin(fmt.Sprintf("reader%d", i+1), i, (*worker).read); err != nil {
				return err
			}
		}
	}
	for i := range p.load.Subscribers {
		if err := p.beginWatching(fmt.Sprintf("watcher%d", i+1), i); err != nil {
			return err
		}
	}
	select {}
}

// beginWatching begins a subscriber that has a connection to each server, and goes to a certain one first.
func (p *play) beginWatching(name string, first int) error {
	var servers []Client
	for i := range p.urls {
		at := (first + i) % len(p.urls)
		client, err := p.connect(name, p.urls[at:at+1], p.load)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		servers = append(servers, client)
	}
	return p.begin(name, first, func(w *worker) { w.watch(servers) })
}

// begin begins a client that prefers a server.
func (p *play) begin(name string, prefers int, do func(*worker)) error {
	prefers %= len(p.urls)
	client, err := p.connect(name, slices.Concat(p.urls[prefers:], p.urls[:prefers]), p.load)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	own := fnv.New64a()
	own.Write([]byte(name))
	random := rand.New(rand.NewPCG(p.seed, own.Sum64()))
	w := &worker{play: p, name: name, client: client, random: random, seen: map[string]uint64{}}
	go do(w)
	return nil
}

// print writes a record, as a line of its own. What is not in the history must not be done, so that it ends the program
// if it cannot.
func (p *play) print(record model.Record) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	line, err := record.AppendJSON(nil)
	if err == nil {
		_, err = p.output.Write(append(line, '\n'))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "printing the history:", err)
		os.Exit(1)
	}
}
