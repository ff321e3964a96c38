package registries

import "muster/model"

// Library describes a registry's usual client library, so that a run can name each option in which muster's clients
// differ from its defaults.
type Library struct {
	// Name is for messages: "clientv3".
	Name string
	// Read is the mode of its look-ups by default. Empty means model.ReadLinearizable if the registry promises such
	// reads, and otherwise model.ReadLocal. Only a registry with model.ReadLeader here is asked for that mode.
	Read model.ReadMode
	// Options returns the options that muster's clients set under a load, apart from the read modes. Some may have
	// their default value.
	Options func(model.Load) []LibraryOption
}

// LibraryOption is one choice of a client.
type LibraryOption struct {
	// Name is the scenario's field that sets the option. Without one, it is the library's name, or a plain noun.
	Name string
	// Value is that of muster's clients, and Default that of the library.
	Value, Default string
	// OfLookUps or OfWatches is set if the option affects nothing else.
	OfLookUps, OfWatches bool
}
