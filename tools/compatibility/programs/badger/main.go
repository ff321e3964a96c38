// Badger is the smoke test of github.com/dgraph-io/badger.
package main

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/dgraph-io/badger/v4"

	"programs/internal/smoke"
)

func main() { smoke.RunStorage(open, test) }

type store struct{ db *badger.DB }

func open(sync bool) store {
	return store{smoke.Must(badger.Open(badger.DefaultOptions("db").WithSyncWrites(sync)))}
}

func (s store) Put(n int, value []byte) {
	smoke.Check(s.db.Update(func(t *badger.Txn) error { return t.Set(smoke.Key(n), value) }))
}

func (s store) Get(n int) []byte {
	t := s.db.NewTransaction(false)
	defer t.Discard()
	item, err := t.Get(smoke.Key(n))
	if errors.Is(err, badger.ErrKeyNotFound) {
		return nil
	}
	return smoke.Must(smoke.Must(item, err).ValueCopy(nil))
}

func test() {
	const large = 9999
	s := open(false)
	smoke.Fill(s, 1, 500)
	s.Put(large, smoke.Bytes(large, 2<<20)) // a value above 1 MiB goes to the value log
	smoke.Check(s.db.Sync())
	_, err := badger.Open(badger.DefaultOptions("db"))
	fmt.Println("second open:", err)

	loser := s.db.NewTransaction(true)
	smoke.Must(loser.Get(smoke.Key(1)))
	smoke.Check(loser.Delete(smoke.Key(1)))
	s.Put(1, smoke.Value(1))
	fmt.Println("conflict:", loser.Commit())
	smoke.Check(s.db.Close())

	s = open(true)
	fmt.Println("reopened:", smoke.Count(s))
	fmt.Println("from the value log:", smoke.Digest(s.Get(large)))
	var backup bytes.Buffer
	smoke.Must(s.db.Backup(&backup, 0))
	smoke.Check(s.db.DropAll())
	fmt.Println("dropped:", smoke.Count(s))
	smoke.Check(s.db.Load(&backup, 16))
	fmt.Println("restored:", smoke.Count(s))
	smoke.Check(s.db.VerifyChecksum())
	smoke.Check(s.db.Close())
}
