package main

import (
	"log/slog"
	"os"
	"runtime"

	"muster/model/run"
	"muster/nodes/node"
)

// reportUsage logs run.EventNodeUsage for each request. It does not return.
func reportUsage(n *node.Node, requests <-chan os.Signal, log *slog.Logger) {
	for range requests {
		runtime.GC()
		runtime.GC() // a sync.Pool is empty only after two collections
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		log.Info(run.EventNodeUsage, "heap_bytes", memory.HeapAlloc, "persistent", n.Persistent(),
			"entries", n.Entries())
	}
}
