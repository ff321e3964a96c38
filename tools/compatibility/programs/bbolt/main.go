// Bbolt is the smoke test of go.etcd.io/bbolt.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/bbolt"

	"programs/internal/smoke"
)

func main() { smoke.RunStorage(open, test) }

var bucket = []byte("records")

type store struct{ db *bbolt.DB }

func open(sync bool) store {
	db := smoke.Must(bbolt.Open("db", 0o600, nil))
	db.NoSync = !sync
	return store{db}
}

func (s store) Put(n int, value []byte) {
	smoke.Check(s.db.Update(func(t *bbolt.Tx) error {
		return smoke.Must(t.CreateBucketIfNotExists(bucket)).Put(smoke.Key(n), value)
	}))
}

func (s store) Get(n int) (value []byte) {
	smoke.Check(s.db.View(func(t *bbolt.Tx) error {
		if b := t.Bucket(bucket); b != nil {
			value = bytes.Clone(b.Get(smoke.Key(n)))
		}
		return nil
	}))
	return value
}

func test() {
	s := open(false)
	smoke.Fill(s, 1, 500) // the file is mapped again each time that it doubles
	smoke.Check(s.db.Sync())
	_, err := bbolt.Open("db", 0o600, &bbolt.Options{Timeout: 100 * time.Millisecond})
	fmt.Println("second open:", err)

	fmt.Println("rolled back:", s.db.Update(func(t *bbolt.Tx) error {
		smoke.Check(t.DeleteBucket(bucket))
		return errors.New("on purpose")
	}))
	smoke.Check(s.db.View(func(t *bbolt.Tx) error {
		smoke.Check(<-t.Check())
		return t.CopyFile("backup", 0o400)
	}))
	smoke.Check(s.db.Close())
	fmt.Println("modes:", smoke.Mode("db"), smoke.Mode("backup"))

	s = open(true)
	fmt.Println("reopened:", smoke.Count(s))
	smoke.Check(s.db.Close())
	for range 2 { // readers share the lock
		reader := smoke.Must(bbolt.Open("backup", 0, &bbolt.Options{ReadOnly: true, Timeout: time.Second}))
		defer reader.Close()
		fmt.Println("in the backup:", smoke.Count(store{reader}))
	}
}
