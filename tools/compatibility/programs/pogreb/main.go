// Pogreb is the smoke test of github.com/akrylysov/pogreb.
package main

import (
	"fmt"

	"github.com/akrylysov/pogreb"

	"programs/internal/smoke"
)

func main() { smoke.RunStorage(open, test) }

type store struct{ db *pogreb.DB }

func open(sync bool) store {
	var options pogreb.Options
	if sync {
		options.BackgroundSyncInterval = -1
	}
	return store{smoke.Must(pogreb.Open("db", &options))}
}

func (s store) Put(n int, value []byte) { smoke.Check(s.db.Put(smoke.Key(n), value)) }

func (s store) Get(n int) []byte { return smoke.Must(s.db.Get(smoke.Key(n))) }

func test() {
	s, other := open(false), store{smoke.Must(pogreb.Open("other", nil))}
	smoke.Fill(s, 1, 2000)
	smoke.Fill(other, 1, 200)
	smoke.Check(s.db.Close())

	s = open(true)
	fmt.Println("reopened:", smoke.Count(s), "other:", smoke.Count(other))
	smoke.Check(s.db.Close())
	smoke.Check(other.db.Close())
}
