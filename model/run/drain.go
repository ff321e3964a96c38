package run

import "time"

// Drain records what the nodes still used after a run, once its clients were gone. It is measured in a fork of the
// run's end, so it is not part of the history or the trace.
type Drain struct {
	// Idle is the usage of a new cluster of the same size that has never had a client.
	Idle []Resources `json:"idle"`
	// Left is the usage of the running members once they had been without clients for the duration After.
	Left  []Resources   `json:"left"`
	After time.Duration `json:"after_ns"`
	// Exited maps the members whose program exited meanwhile to the reason.
	Exited map[string]string `json:"exited,omitempty"`
}

// Resources is what one node uses.
type Resources struct {
	Node       string `json:"node"`
	Goroutines int    `json:"goroutines"`
	// Ended counts the goroutines that have ended, and whose descriptors Go's runtime keeps on the heap.
	Ended int `json:"ended_goroutines,omitempty"`
	// PeerSockets counts the sockets that are or were connected to a node, and PeerLinks the sockets that still are.
	// Descriptors counts open files and all other sockets, except sockets that are still connecting.
	PeerSockets int `json:"peer_sockets"`
	PeerLinks   int `json:"peer_links"`
	Descriptors int `json:"descriptors"`
	// Stored is the size of its files in bytes.
	Stored int64 `json:"stored_bytes"`
	// Heap, Persistent and Entries come from EventNodeUsage. They are empty for a program that does not log it.
	Heap       int64          `json:"heap_bytes,omitempty"`
	Persistent int            `json:"persistent,omitempty"`
	Entries    map[string]int `json:"entries,omitempty"`
}
