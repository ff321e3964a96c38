// Wal is the smoke test of github.com/tidwall/wal.
package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/tidwall/wal"

	"programs/internal/smoke"
)

func main() { smoke.RunStorage(open, test) }

type store struct{ log *wal.Log }

func open(sync bool) store {
	options := *wal.DefaultOptions
	options.NoSync = !sync
	return store{smoke.Must(wal.Open("log", &options))}
}

func (s store) Put(n int, value []byte) { smoke.Check(s.log.Write(uint64(n), value)) }

func (s store) Get(n int) []byte {
	value, err := s.log.Read(uint64(n))
	if errors.Is(err, wal.ErrNotFound) {
		return nil
	}
	return smoke.Must(value, err)
}

func test() {
	s := open(false)
	smoke.Fill(s, 1, 8000) // more than a segment holds
	fmt.Println("a gap:", s.log.Write(9000, nil))
	smoke.Check(s.log.Close())
	listSegments()

	s = open(true)
	fmt.Println("reopened:", smoke.Count(s))
	smoke.Check(s.log.TruncateFront(7500))
	smoke.Check(s.log.TruncateBack(7600))
	fmt.Println("truncated:", smoke.Must(s.log.FirstIndex()), smoke.Must(s.log.LastIndex()), smoke.Digest(s.Get(7550)))
	smoke.Check(s.log.Close())
	listSegments()
}

func listSegments() {
	for _, entry := range smoke.Must(os.ReadDir("log")) {
		info := smoke.Must(entry.Info())
		fmt.Println("segment:", info.Name(), info.Mode(), info.Size())
	}
}
