// Pebble is the smoke test of github.com/cockroachdb/pebble.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"programs/internal/smoke"
)

func main() { smoke.RunStorage(open, test) }

type store struct {
	db   *pebble.DB
	sync bool
}

func open(sync bool) store { return store{smoke.Must(pebble.Open("db", &pebble.Options{})), sync} }

func (s store) Put(n int, value []byte) {
	smoke.Check(s.db.Set(smoke.Key(n), value, &pebble.WriteOptions{Sync: s.sync}))
}

func (s store) Get(n int) []byte {
	value, closer, err := s.db.Get(smoke.Key(n))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	smoke.Check(err)
	defer closer.Close()
	return bytes.Clone(value)
}

func test() {
	s := open(false)
	smoke.Fill(s, 1, 2000) // more than a memtable holds, so that logs are recycled
	_, err := pebble.Open("db", &pebble.Options{})
	fmt.Println("second open:", err)

	smoke.Check(s.db.Flush())
	smoke.Check(s.db.Checkpoint("checkpoint")) // it links the tables
	smoke.Check(s.db.DeleteRange(smoke.Key(1501), smoke.Key(9999), pebble.Sync))
	smoke.Check(s.db.Compact(context.Background(), smoke.Key(0), smoke.Key(9999), true))

	keys := smoke.Must(s.db.NewIter(nil))
	fmt.Println("last key:", keys.Last(), string(keys.Key()))
	smoke.Check(keys.Close())
	smoke.Check(s.db.CheckLevels(nil))
	smoke.Check(s.db.Close())

	usage := smoke.Must(vfs.Default.GetDiskUsage("db"))
	fmt.Println("the disk has room:", usage.AvailBytes > 0 && usage.AvailBytes <= usage.TotalBytes)

	s = open(true)
	fmt.Println("reopened:", smoke.Count(s))
	smoke.Check(s.db.Close())
	s.db = smoke.Must(pebble.Open("checkpoint", &pebble.Options{ReadOnly: true}))
	fmt.Println("in the checkpoint:", smoke.Count(s))
	smoke.Check(s.db.Close())
}
