package main

import (
	"fmt"
	"slices"
	"strings"
)

// program is a row of the table.
type program struct {
	name    string // its folder in the module programs
	modules string // the modules under test, separated by spaces; empty for the standard library
	does    string // what its smoke test does
	stores  bool   // it is a storage engine, and must pass the power cuts
}

var catalog = []program{
	// Storage engines.
	{"badger", "github.com/dgraph-io/badger/v4",
		"mapped memtable and value log, folder lock, conflict, backup and restore", true},
	{"bbolt", "go.etcd.io/bbolt", "a growing mapping, exclusive and shared locks, rollback, backup", true},
	{"buntdb", "github.com/tidwall/buntdb", "append-only log, its rewrite, expiry", true},
	// The version is a commit after v1.0.0, which does not sync a new manifest (syndtr/goleveldb#351).
	{"goleveldb", "github.com/syndtr/goleveldb", "lock, batch, snapshot, compaction, recovery from the tables", true},
	{"pebble", "github.com/cockroachdb/pebble/v2",
		"lock, preallocated logs, checkpoint by hard links, compaction, disk usage", true},
	{"pogreb", "github.com/akrylysov/pogreb", "two databases, with a mapping of 1 GiB for each file", true},
	{"raft", "github.com/hashicorp/raft github.com/hashicorp/raft-boltdb/v2",
		"three nodes over TCP, failover, restart from a snapshot file", true},
	{"sqlite", "modernc.org/sqlite", "rollback journal and WAL, a locked-out writer, vacuum, integrity check", true},
	{"wal", "github.com/tidwall/wal", "a second segment, truncation at both ends", true},

	// Servers and frameworks.
	{"dns", "github.com/miekg/dns", "UDP with `IP_PKTINFO` and TCP, a truncated answer, shutdown", false},
	{"echo", "github.com/labstack/echo/v4", "HTTP/2 over TLS, compressed and cached file, shutdown on SIGINT", false},
	{"fasthttp", "github.com/valyala/fasthttp", "two servers on one port with `SO_REUSEPORT`, handover", false},
	{"fiber", "github.com/gofiber/fiber/v3", "`sendfile`, byte range, streamed response, shutdown", false},
	{"gin", "github.com/gin-gonic/gin", "validation, recovery, upload through a temporary file, Unix socket", false},
	{"gnet", "github.com/panjf2000/gnet/v2", "its own `epoll` loops, level- and edge-triggered, `eventfd`, UDP", false},
	{"go-zero", "github.com/zeromicro/go-zero",
		"REST server from a YAML file, log files, graceful shutdown on a SIGTERM to itself", false},
	{"grpc", "google.golang.org/grpc", "TLS, `TCP_USER_TIMEOUT`, stream, reconnection, Unix socket", false},
	{"memberlist", "github.com/hashicorp/memberlist",
		"encrypted gossip among four members; one leaves and one fails", false},
	{"netpoll", "github.com/cloudwego/netpoll", "raw `epoll` for server and client, timeout, shutdown", false},
	{"quic", "github.com/quic-go/quic-go", "streams and datagrams, with `recvmmsg` and control messages", false},
	{"redis", "github.com/redis/go-redis/v9 github.com/alicebob/miniredis/v2",
		"transaction, script, blocking pop, subscription, the pool's check of dead sockets", false},
	{"sftp", "github.com/pkg/sftp golang.org/x/crypto",
		"SSH login, transfers, modes, owners, times, links, `statfs`", false},
	{"websocket", "github.com/gorilla/websocket", "compressed messages, ping, deadline, close and reset", false},

	// Libraries that servers use to reach the system.
	{"cron", "github.com/robfig/cron/v3", "schedules in four time zones across summer time, a running job", false},
	{"fastcache", "github.com/VictoriaMetrics/fastcache", "anonymous mappings, saving and loading", false},
	{"flock", "github.com/gofrs/flock", "exclusive, shared, polled and blocking locks", false},
	{"fsnotify", "github.com/fsnotify/fsnotify", "the events of creating, writing, renaming and removing", false},
	{"gopsutil", "github.com/shirou/gopsutil/v4", "memory, processors, disks, uptime, and its own process", false},
	{"prometheus", "github.com/prometheus/client_golang", "scrapes of the process and Go collectors", false},
	{"user", "", "`os/user`: the current user, and lookups of users and groups", false},
	{"viper", "github.com/spf13/viper", "`WatchConfig` of a file that is written, replaced and linked again", false},
	{"zap", "go.uber.org/zap gopkg.in/natefinch/lumberjack.v2",
		"rotation by size and on SIGHUP, compression, inherited mode and owner", false},
}

// memoryLimits holds, in bytes, the limits of the programs that need more than the default. The table shows them.
var memoryLimits = map[string]uint64{
	"badger": 1 << 30, // a backup allocates hundreds of MiB, and Linux would count only the pages that it touches
}

// choose returns the programs with these names, or all if there are no names.
func choose(names []string) ([]program, error) {
	if len(names) == 0 {
		return catalog, nil
	}
	var known []string
	for _, p := range catalog {
		known = append(known, p.name)
	}
	var chosen []program
	for _, name := range names {
		i := slices.Index(known, name)
		if i < 0 {
			return nil, fmt.Errorf("there is no program %q; choose from %s", name, strings.Join(known, ", "))
		}
		chosen = append(chosen, catalog[i])
	}
	return chosen, nil
}
