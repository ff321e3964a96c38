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

// Inspector is a Client whose server lets one read its own replica.
type Inspector interface {
	// Inspect returns all keys of a store in their order, and the revision that the replica has reached.
	Inspect(ctx context.Context, store string) (kv.Data, error)
}

// ErrRefused is the error of an operation that certainly did nothing.
var ErrRefused = errors.New("refused")

// Connect makes a client that prefers the first of some servers and may go to the others. It does not wait for them.
type Connect func(name string, urls []string, load model.Load) (Client, error)

// play is what the clients of a program share.
type play struct {
	nodes, urls []string
	load        model.Load
	seed        uint64
	connect     Connect
	began       time.Time
	// servers has a connection to each server alone, for the clients that choose theirs.
	servers []Client
	// prepared is closed when somebody has made the store.
	prepared chan struct{}
	announce sync.Once

	mutex  sync.Mutex
	output io.Writer
}

// Main is the main function of a program that plays the clients of one kind of server. It takes the flags --nodes
// NAME=URL,…, --load JSON and --seed NUMBER, and plays until it is killed.
func Main(connect Connect) {
	nodes := flag.String("nodes", "", "the servers: `NAME=URL,…`")
	load := flag.String("load", "", "what the clients do: `JSON` of model.Load")
	p := &play{connect: connect, began: time.Now(), output: os.Stdout, prepared: make(chan struct{})}
	flag.Uint64Var(&p.seed, "seed", 1, "what the clients draw their choices from")
	flag.Parse()
	err := json.Unmarshal([]byte(*load), &p.load)
	if err == nil {
		err = p.load.Validate()
	}
	for node := range strings.SplitSeq(*nodes, ",") {
		name, url, found := strings.Cut(node, "=")
		if !found {
			err = errors.Join(err, fmt.Errorf("--nodes: %q: want NAME=URL", node))
		}
		p.nodes, p.urls = append(p.nodes, name), append(p.urls, url)
	}
	if err == nil {
		err = p.run()
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// run begins all clients, and returns only if one cannot begin.
func (p *play) run() error {
	readers, compactors := 0, 0
	if p.load.ObserveInterval > 0 {
		readers = len(p.urls)
	}
	if p.load.CompactInterval > 0 {
		compactors = 1
	}
	for i := range p.urls {
		server, err := p.connect(p.nodes[i], p.urls[i:i+1], p.load)
		if err != nil {
			return fmt.Errorf("%s: %w", p.nodes[i], err)
		}
		p.servers = append(p.servers, server)
	}
	for _, role := range []struct {
		name  string
		count int
		do    func(*worker)
		roams bool // it has a connection of its own, and the library chooses the server
	}{
		{"c", p.load.PersistentClients, (*worker).work, true},
		{"reader", readers, (*worker).read, true},
		{"inspector", readers, (*worker).inspect, false},
		{"compactor", compactors, (*worker).compact, true},
		{"holder", p.load.EphemeralClients, (*worker).hold, false},
		{"watcher", p.load.Subscribers, (*worker).watch, false},
	} {
		for i := range role.count {
			w := p.newWorker(role.name, i)
			var err error
			if w.client = p.servers[w.at]; role.roams {
				w.client, err = p.connect(w.name, slices.Concat(p.urls[w.at:], p.urls[:w.at]), p.load)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", w.name, err)
			}
			go role.do(w)
		}
	}
	select {}
}

// newWorker returns one of the clients of a role, counted from 0. They prefer the servers in turn.
func (p *play) newWorker(role string, number int) *worker {
	name := fmt.Sprintf("%s%d", role, number+1)
	own := fnv.New64a()
	own.Write([]byte(name))
	random := rand.New(rand.NewPCG(p.seed, own.Sum64()))
	return &worker{play: p, name: name, number: number, at: number % len(p.urls), random: random}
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
