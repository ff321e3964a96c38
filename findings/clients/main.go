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

// Client is one client's connection, made with the official library.
type Client interface {
	// Prepare creates the store if it does not exist.
	Prepare(ctx context.Context, store string) error
	// Do runs a call and returns the answer, with the name of the answering node if the library reports it. After an
	// error the outcome is unknown, unless the error wraps ErrRefused.
	Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error)
}

// Inspector is a Client that can read its server's local replica.
type Inspector interface {
	// Inspect returns all keys of a store in order, and the revision that the replica has reached.
	Inspect(ctx context.Context, store string) (kv.Data, error)
}

// ErrRefused is the error of an operation that definitely had no effect.
var ErrRefused = errors.New("refused")

// ErrMismatch is the error of a swap whose key is not at the expected revision. It wraps ErrRefused.
var ErrMismatch = fmt.Errorf("%w: the key has another revision", ErrRefused)

// Connect creates a client that prefers the first URL and may fail over to the others. It waits for a connection
// only if it has to log in.
type Connect func(name string, urls []string, load model.Load) (Client, error)

// writerRole starts the names of the clients that run the load's random operations.
const writerRole = "c"

// Unprivileged reports whether the client with a name needs no right but to read and write keys.
func Unprivileged(name string) bool { return strings.TrimRight(name, "0123456789") == writerRole }

// workload is the state that all clients of a program share.
type workload struct {
	nodes, urls []string
	load        model.Load
	seed        uint64
	connect     Connect
	began       time.Time
	// servers holds one connection per server, for the clients that choose their server themselves.
	servers []Client
	// prepared is closed once the store exists.
	prepared chan struct{}
	announce sync.Once

	mutex  sync.Mutex
	output io.Writer
}

// Main is the main function of a program that runs the clients of one kind of server. It takes the flags --nodes
// NAME=URL,…, --load JSON and --seed NUMBER, and runs until it is killed.
func Main(connect Connect) {
	nodes := flag.String("nodes", "", "the servers: `NAME=URL,…`")
	load := flag.String("load", "", "the workload: a model.Load as `JSON`")
	p := &workload{connect: connect, began: time.Now(), output: os.Stdout, prepared: make(chan struct{})}
	flag.Uint64Var(&p.seed, "seed", 1, "seed for the clients' random choices")
	flag.Parse()
	err := json.Unmarshal([]byte(*load), &p.load)
	if err == nil {
		err = p.load.Validate()
	}
	for node := range strings.SplitSeq(*nodes, ",") {
		name, url, found := strings.Cut(node, "=")
		if !found {
			err = errors.Join(err, fmt.Errorf("--nodes: %q: must be NAME=URL", node))
		}
		p.nodes, p.urls = append(p.nodes, name), append(p.urls, url)
	}
	if err == nil {
		err = p.run()
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// run starts all clients. It returns only if one cannot start.
func (p *workload) run() error {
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
		roams bool // it has its own connection, and the library chooses the server
	}{
		{writerRole, p.load.PersistentClients, (*worker).work, true},
		{"reader", readers, (*worker).read, true},
		{"inspector", readers, (*worker).inspect, false},
		{"compactor", compactors, (*worker).compact, true},
		{"holder", p.load.EphemeralClients, (*worker).hold, false},
		{"watcher", p.load.Subscribers, (*worker).watch, false},
	} {
		for i := range role.count {
			w := p.newWorker(role.name, i)
			var err error
			w.client = p.servers[w.at]
			if role.roams {
				w.client, err = p.connect(w.name, slices.Concat(p.urls[w.at:], p.urls[:w.at]), p.load)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", w.name, err)
			}
			go role.do(w)
		}
	}
	p.startOperators()
	select {}
}

// newWorker returns the client of a role with the given number, counted from 0. Preferred servers are assigned
// round-robin.
func (p *workload) newWorker(role string, number int) *worker {
	name := fmt.Sprintf("%s%d", role, number+1)
	own := fnv.New64a()
	own.Write([]byte(name))
	random := rand.New(rand.NewPCG(p.seed, own.Sum64()))
	return &worker{workload: p, name: name, number: number, at: number % len(p.urls), random: random}
}

// print writes a record as one line. If that fails it exits, since the history would lack operations.
func (p *workload) print(record model.Record) {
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
