// Fsnotify is the smoke test of github.com/fsnotify/fsnotify.
package main

import (
	"fmt"
	"os"

	"github.com/fsnotify/fsnotify"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func test() {
	watcher := smoke.Must(fsnotify.NewWatcher())
	go func() { smoke.Check(<-watcher.Errors) }()
	// expect prints the events of a change before the next change is made, so that Linux merges none.
	expect := func(events int, err error) {
		smoke.Check(err)
		for range events {
			fmt.Println(smoke.Receive(watcher.Events))
		}
	}
	smoke.Check(os.Mkdir("a", 0o755))
	smoke.Check(watcher.Add("a"))
	fmt.Println("missing folder:", watcher.Add("nothing"))

	expect(2, os.WriteFile("a/file", []byte("text"), 0o644))
	expect(1, os.Truncate("a/file", 1))
	expect(1, os.Chmod("a/file", 0o600))
	expect(2, os.Rename("a/file", "a/renamed"))
	expect(1, os.Symlink("renamed", "a/link"))
	expect(1, os.Remove("a/link"))
	expect(1, os.Rename("a/renamed", "outside"))
	expect(1, os.Mkdir("a/b", 0o755))
	expect(0, os.WriteFile("a/b/unwatched", nil, 0o644))
	expect(1, os.RemoveAll("a/b"))
	expect(1, os.Remove("a"))

	smoke.Check(watcher.Add("outside"))
	expect(2, os.Remove("outside"))
	fmt.Println("still watched:", watcher.WatchList())
	smoke.Check(watcher.Close())
	_, open := <-watcher.Events
	fmt.Println("open after Close:", open)
}
