// Command raftkv is a key-value store on hashicorp/raft, built from the library's usual parts: its TCP transport, its
// snapshot files, and raft-boltdb behind its log cache. It is built in a separate module for each release of the
// library, and runs anywhere it can write to ./data.
//
//	raftkv SETTINGS OWN-IP MEMBER-IP…
//
// SETTINGS is a JSON object with fields of raft.Config and raft.NetworkTransportConfig. With "NoFastPath": true,
// heartbeats wait for the library's main loop like other requests.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	clientPort = ":8080"
	raftPort   = ":7000"
	timeout    = 10 * time.Second
)

func main() {
	if len(os.Args) < 4 {
		log.Fatal("usage: raftkv SETTINGS OWN-IP MEMBER-IP…")
	}
	s := &server{store: store{Keys: map[string]entry{}}}
	if err := s.start([]byte(os.Args[1]), os.Args[2], os.Args[3:]); err != nil {
		log.Fatal(err)
	}
	http.Handle("POST /{call}", s)
	log.Fatal(http.ListenAndServe(os.Args[2]+clientPort, nil))
}

type server struct {
	raft  *raft.Raft
	store store
	// ready is the last term in which this server, as the leader, has applied everything of earlier terms.
	ready atomic.Uint64
}

func (s *server) start(settings []byte, own string, members []string) error {
	config, network := raft.DefaultConfig(), &raft.NetworkTransportConfig{MaxPool: 3, Timeout: timeout}
	config.LocalID, config.LogLevel = raft.ServerID(own), "INFO"
	var options struct{ NoFastPath bool }
	for _, into := range []any{config, network, &options} {
		if err := json.Unmarshal(settings, into); err != nil {
			return err
		}
	}
	snapshots, err := raft.NewFileSnapshotStore("data", 2, os.Stderr)
	if err != nil {
		return err
	}
	bolt, err := boltdb.NewBoltStore("data/raft.db")
	if err != nil {
		return err
	}
	if err := errors.Join(syncFolder("data"), syncFolder(".")); err != nil {
		return err
	}
	logs, err := raft.NewLogCache(512, bolt)
	if err != nil {
		return err
	}
	tcp, err := raft.NewTCPTransportWithConfig(own+raftPort, nil, network)
	if err != nil {
		return err
	}
	var transport raft.Transport = tcp
	if options.NoFastPath {
		transport = noFastPath{tcp}
	}
	if s.raft, err = raft.NewRaft(config, &s.store, logs, bolt, snapshots, transport); err != nil {
		return err
	}
	go s.lead()
	var cluster raft.Configuration
	for _, ip := range members {
		member := raft.Server{ID: raft.ServerID(ip), Address: raft.ServerAddress(ip + raftPort)}
		cluster.Servers = append(cluster.Servers, member)
	}
	if err := s.raft.BootstrapCluster(cluster).Error(); !errors.Is(err, raft.ErrCantBootstrap) {
		return err
	}
	return nil
}

// noFastPath is a transport that ignores the handler for heartbeats, as raft.Transport allows.
type noFastPath struct{ *raft.NetworkTransport }

func (noFastPath) SetHeartbeatHandler(func(raft.RPC)) {}

func syncFolder(path string) error {
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

// term returns the current term. Older releases expose it only through Stats.
func (s *server) term() uint64 {
	term, _ := strconv.ParseUint(s.raft.Stats()["term"], 10, 64)
	return term
}

// lead gets each new leader ready for reads, and logs who leads.
func (s *server) lead() {
	events := slog.New(slog.NewJSONHandler(os.Stderr, nil))
	for leads := range s.raft.LeaderCh() {
		if term := s.term(); leads && s.raft.Barrier(0).Error() == nil {
			s.ready.Store(term)
			events.Info("raft.state", "state", "leader", "term", term)
		}
	}
}

// confirm returns nil if a read that follows is linearizable.
func (s *server) confirm() error {
	if err := s.raft.VerifyLeader().Error(); err != nil {
		return err
	}
	if s.ready.Load() != s.term() {
		return raft.ErrNotLeader
	}
	return nil
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := command{Call: r.PathValue("call")}
	if err := json.NewDecoder(r.Body).Decode(&c); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	switch result, err := s.do(c); {
	case errors.Is(err, raft.ErrNotLeader):
		http.Error(w, err.Error(), http.StatusMisdirectedRequest)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case result == nil:
		http.Error(w, c.Key+" has another revision", http.StatusConflict)
	default:
		_ = json.NewEncoder(w).Encode(result) // the client may have gone
	}
}

// do returns the answer to a command; nil for a swap that is refused.
func (s *server) do(c command) (any, error) {
	if s.raft.State() == raft.Shutdown { // it has removed itself
		return nil, raft.ErrNotLeader
	}
	switch c.Call {
	case "transfer-leader":
		return answer{}, s.raft.LeadershipTransfer().Error()
	case "remove-member":
		return answer{}, s.raft.RemoveServer(raft.ServerID(c.Key), 0, timeout).Error()
	case "inspect":
		return s.store.read(""), nil
	case "get", "range":
		if err := s.confirm(); err != nil {
			return nil, err
		}
		return s.store.read(c.Key), nil
	case "put", "swap", "delete":
		data, err := json.Marshal(c)
		if err != nil {
			return nil, err
		}
		applied := s.raft.Apply(data, timeout)
		if err := applied.Error(); err != nil {
			return nil, err
		}
		return applied.Response(), nil
	}
	return nil, errors.ErrUnsupported
}

type command struct {
	Call, Key, Value string
	Expect           *uint64
}

type entry struct {
	Key, Value string
	Revision   uint64
}

type answer struct {
	Revision uint64
	Entries  []entry
	Current  uint64 `json:",omitempty"` // the store's revision, at a get or a delete that found nothing
	Found    bool   `json:",omitempty"` // a delete removed its key
}

// store is the state machine. A revision is an index in the log.
type store struct {
	mutex    sync.Mutex
	Revision uint64
	Keys     map[string]entry
}

// read returns one key with its revision, or for "" all keys with the store's.
func (s *store) read(key string) answer {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	found := answer{Entries: []entry{}, Current: s.Revision}
	if e, there := s.Keys[key]; there {
		found.Revision, found.Entries = e.Revision, []entry{e}
	} else if key == "" {
		found.Revision, found.Current = s.Revision, 0
		for _, key := range slices.Sorted(maps.Keys(s.Keys)) {
			found.Entries = append(found.Entries, s.Keys[key])
		}
	}
	return found
}

func (s *store) Apply(l *raft.Log) any {
	var c command
	if err := json.Unmarshal(l.Data, &c); err != nil {
		panic(err)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	switch old, there := s.Keys[c.Key]; {
	case c.Expect != nil && *c.Expect != old.Revision:
		return nil
	case c.Call == "delete" && !there:
		return answer{Current: s.Revision}
	case c.Call == "delete":
		delete(s.Keys, c.Key)
	default:
		s.Keys[c.Key] = entry{c.Key, c.Value, l.Index}
	}
	s.Revision = l.Index
	return answer{Revision: l.Index, Found: c.Call == "delete"}
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(s) // the library applies nothing meanwhile
	return snapshot(data), err
}

func (s *store) Restore(from io.ReadCloser) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	clear(s.Keys)
	return json.NewDecoder(from).Decode(s)
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}
