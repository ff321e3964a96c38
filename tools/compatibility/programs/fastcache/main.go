// Fastcache is the smoke test of github.com/VictoriaMetrics/fastcache.
package main

import (
	"fmt"

	"github.com/VictoriaMetrics/fastcache"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

type store struct{ cache *fastcache.Cache }

func (s store) Put(n int, value []byte) { s.cache.Set(smoke.Key(n), value) }

func (s store) Get(n int) []byte { return s.cache.Get(nil, smoke.Key(n)) }

func test() {
	s := store{fastcache.New(128 << 20)} // its chunks are anonymous mappings
	smoke.Fill(s, 1, 1000)
	s.cache.SetBig([]byte("large"), smoke.Bytes(1, 1<<20))
	fmt.Println("cached:", smoke.Count(s))
	smoke.Check(s.cache.SaveToFileConcurrent("saved", 2))
	s.cache.Reset()
	fmt.Println("reset:", smoke.Count(s))

	s.cache = smoke.Must(fastcache.LoadFromFile("saved"))
	fmt.Println("loaded:", smoke.Count(s), smoke.Digest(s.cache.GetBig(nil, []byte("large"))))
}
