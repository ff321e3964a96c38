package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"
)

// journal says what its file holds, then adds a record of a page every 10 ms, syncs it, and says the record's number
// when that is done. If a sync fails it stops, as etcd does, or tries again, as its argument says.
func journal(args []string) error {
	const page = 4096
	content, err := os.ReadFile("/journal")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	records := strings.Fields(strings.ReplaceAll(string(content), "\x00", " "))
	fmt.Println("holds", len(records))
	f, err := os.OpenFile("/journal", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	for n := len(records) + 1; ; n++ {
		if _, err := fmt.Fprintf(f, "%-*d", page, n); err != nil {
			return err
		}
		for err := f.Sync(); err != nil; err = f.Sync() {
			if args[0] == "stop" {
				return err
			}
		}
		fmt.Println("saved", n)
		time.Sleep(10 * time.Millisecond)
	}
}

// unsaved leaves a file whose end is not synced, and says what it found at the start.
func unsaved([]string) error {
	content, err := os.ReadFile("/data")
	fmt.Printf("found %q %v\n", content, err)
	f, err := os.OpenFile("/data", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	fmt.Fprint(f, "synced,")
	if err := f.Sync(); err != nil {
		return err
	}
	fmt.Fprint(f, "written,")
	fmt.Println("wrote")
	time.Sleep(time.Hour)
	return nil
}
