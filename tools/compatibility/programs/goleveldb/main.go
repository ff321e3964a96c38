// Goleveldb is the smoke test of github.com/syndtr/goleveldb.
package main

import (
	"errors"
	"fmt"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/util"

	"programs/internal/smoke"
)

func main() { smoke.RunStorage(open, test) }

type store struct {
	db   *leveldb.DB
	sync bool
}

func open(sync bool) store { return store{smoke.Must(leveldb.OpenFile("db", nil)), sync} }

func (s store) Put(n int, value []byte) {
	smoke.Check(s.db.Put(smoke.Key(n), value, &opt.WriteOptions{Sync: s.sync}))
}

func (s store) Get(n int) []byte {
	value, err := s.db.Get(smoke.Key(n), nil)
	if errors.Is(err, leveldb.ErrNotFound) {
		return nil
	}
	return smoke.Must(value, err)
}

func test() {
	s := open(false)
	smoke.Fill(s, 1, 2000) // more than the write buffer holds
	_, err := leveldb.OpenFile("db", nil)
	fmt.Println("second open:", err)

	snapshot := smoke.Must(s.db.GetSnapshot())
	batch := new(leveldb.Batch)
	for n := 1501; n <= 2000; n++ {
		batch.Delete(smoke.Key(n))
	}
	smoke.Check(s.db.Write(batch, &opt.WriteOptions{Sync: true}))
	smoke.Check(s.db.CompactRange(util.Range{}))
	fmt.Println("deleted, in a snapshot:", smoke.Digest(smoke.Must(snapshot.Get(smoke.Key(1999), nil))))
	snapshot.Release()

	keys := s.db.NewIterator(util.BytesPrefix([]byte("key")), nil)
	fmt.Println("last key:", keys.Last(), string(keys.Key()))
	keys.Release()
	smoke.Check(s.db.Close())

	s = open(true)
	fmt.Println("reopened:", smoke.Count(s))
	smoke.Check(s.db.Close())
	s.db = smoke.Must(leveldb.RecoverFile("db", nil))
	fmt.Println("recovered from the tables:", smoke.Count(s))
	smoke.Check(s.db.Close())
}
