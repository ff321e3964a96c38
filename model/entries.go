package model

import "time"

// Entry is an entry of a provider in the list of a node. In the list of a consumer, it stands for all entries of that
// provider.
type Entry struct {
	// Provider is the name of its machine.
	Provider string `json:"provider"`
	// Ports are those that the entry names, in ascending order. It may name none.
	Ports []int `json:"ports,omitempty"`
}

// ProviderProbed (phase Event): muster has tried to connect to the only port in Entries, and has failed if there is an
// Error. In a run with a Request, it tries each port that a node has ever listed every ProbeInterval, and records the
// first result and each change.
const ProviderProbed Call = "provider-probed"

// ProbeInterval is the time between two attempts of ProviderProbed.
const ProbeInterval = 250 * time.Millisecond
