// Orders is an HTTP server that replicates orders with hashicorp/raft.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"math"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

func main() {
	name := flag.String("name", "", "this server's host name")
	servers := flag.String("servers", "", "all servers' host names, separated by commas")
	sync := flag.Bool("sync", true, "sync the journal before anything is acknowledged")
	flag.Parse()
	if err := serve(*name, strings.Split(*servers, ","), *sync); err != nil {
		log.Fatal(err)
	}
}

func serve(name string, servers []string, sync bool) error {
	journal, err := openJournal("journal", sync)
	if err != nil {
		return err
	}
	transport, err := raft.NewTCPTransport(name+":7000", nil, 3, time.Second, os.Stderr)
	if err != nil {
		return err
	}
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(name)
	config.SnapshotThreshold = math.MaxUint64 // the journal keeps everything
	config.Logger = hclog.New(&hclog.LoggerOptions{Output: os.Stderr, Level: hclog.Info, DisableTime: true})
	book := &book{}
	node, err := raft.NewRaft(config, book, journal, journal, raft.NewDiscardSnapshotStore(), transport)
	if err != nil {
		return err
	}
	var cluster raft.Configuration
	for _, s := range servers {
		cluster.Servers = append(cluster.Servers, raft.Server{
			ID: raft.ServerID(s), Address: raft.ServerAddress(s + ":7000"),
		})
	}
	if err := node.BootstrapCluster(cluster).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return err
	}

	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		order, err := io.ReadAll(r.Body)
		if err == nil {
			err = node.Apply(order, time.Second).Error()
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	http.HandleFunc("GET /orders", func(w http.ResponseWriter, _ *http.Request) {
		if err := node.Barrier(time.Second).Error(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_ = json.NewEncoder(w).Encode(book.all())
	})
	return http.ListenAndServe(":80", nil)
}

// book is the replicated state machine.
type book struct {
	mutex  sync.Mutex
	orders []string
}

func (b *book) all() []string {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return append([]string{}, b.orders...)
}

// Apply records an order.
func (b *book) Apply(l *raft.Log) any {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.orders = append(b.orders, string(l.Data))
	return nil
}

func (b *book) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (b *book) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }
