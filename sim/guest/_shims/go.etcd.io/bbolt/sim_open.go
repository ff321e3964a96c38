//go:build wasip1

package bbolt

import "os"

// Open ignores an InitialMmapSize that a machine's memory cannot hold, so that the map grows with the database. etcd
// asks for 10 GiB when it verifies its data at shutdown.
//
//graft:keep openAsAsked
func Open(path string, mode os.FileMode, options *Options) (*DB, error) {
	if options != nil && options.InitialMmapSize > maxMapSize {
		smaller := *options
		smaller.InitialMmapSize = 0
		options = &smaller
	}
	return openAsAsked(path, mode, options)
}
