package model

import "hash/fnv"

// DigestsHeader is a header of requests for a list, by which muster's node spares an observer the lists that have not
// changed. In the request it names further services, query-escaped and separated by spaces. In the answer it has the
// Digest of each one's list, in hexadecimal. Other servers ignore it.
const DigestsHeader = "Muster-Digests"

// Digest returns a hash of all that a history records of a list.
func Digest(list []Instance) uint64 {
	hash := fnv.New64a()
	line := make([]byte, 0, 256)
	for i := range list {
		line, _ = list[i].appendJSON(line[:0]) // it fails only for a weight that no answer can hold
		hash.Write(line)
	}
	return hash.Sum64()
}
