// Buntdb is the smoke test of github.com/tidwall/buntdb.
package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/tidwall/buntdb"

	"programs/internal/smoke"
)

func main() { smoke.RunStorage(open, test) }

type store struct{ db *buntdb.DB }

func open(sync bool) store {
	db := smoke.Must(buntdb.Open("db"))
	var config buntdb.Config
	smoke.Check(db.ReadConfig(&config))
	config.SyncPolicy = buntdb.Never
	if sync {
		config.SyncPolicy = buntdb.Always
	}
	smoke.Check(db.SetConfig(config))
	return store{db}
}

func (s store) Put(n int, value []byte) { s.set(n, value, nil) }

func (s store) set(n int, value []byte, options *buntdb.SetOptions) {
	smoke.Check(s.db.Update(func(t *buntdb.Tx) error {
		_, _, err := t.Set(string(smoke.Key(n)), string(value), options)
		return err
	}))
}

func (s store) Get(n int) []byte {
	var value string
	err := s.db.View(func(t *buntdb.Tx) (err error) {
		value, err = t.Get(string(smoke.Key(n)))
		return err
	})
	if errors.Is(err, buntdb.ErrNotFound) {
		return nil
	}
	return []byte(smoke.Must(value, err))
}

func test() {
	s := open(false)
	smoke.Fill(s, 1, 200)
	smoke.Fill(s, 1, 200)
	fmt.Println("log:", smoke.Digest(smoke.Must(os.ReadFile("db"))))
	smoke.Check(s.db.Shrink())
	fmt.Println("rewritten:", smoke.Digest(smoke.Must(os.ReadFile("db"))))

	s.set(201, smoke.Value(201), &buntdb.SetOptions{Expires: true, TTL: 50 * time.Millisecond})
	smoke.Await(func() bool { return s.Get(201) == nil })
	smoke.Check(s.db.Close())

	s = open(true)
	fmt.Println("reopened:", smoke.Count(s))
	smoke.Check(s.db.Close())
}
