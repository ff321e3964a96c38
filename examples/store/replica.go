package main

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log"
	"maps"
	"os"
	"path/filepath"
	"sync"
)

// replica holds one node's entries. They are all in one file, which is replaced at each change.
type replica struct {
	file    string
	mutex   sync.Mutex
	entries map[string]entry
}

func openReplica(folder string) (*replica, error) {
	r := &replica{file: filepath.Join(folder, "entries"), entries: map[string]entry{}}
	// After a kill, the folder or its latest file may exist without being durable.
	if err := errors.Join(os.MkdirAll(folder, 0o777), syncPath(filepath.Dir(folder)), syncPath(folder)); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(r.file)
	if errors.Is(err, fs.ErrNotExist) {
		return r, nil
	} else if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &r.entries); err != nil {
		log.Print("discarding a damaged file: ", err)
	}
	return r, nil
}

// merge keeps an entry if it is newer than the key's, and returns the newer one.
func (r *replica) merge(key string, e entry) (entry, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if has := r.entries[key]; has.compare(e) >= 0 {
		return has, nil
	}
	next := maps.Clone(r.entries)
	next[key] = e
	if err := r.save(next); err != nil {
		log.Print("saving failed: ", err)
		return entry{}, err
	}
	r.entries = next
	return e, nil
}

func (r *replica) save(entries map[string]entry) error {
	text, _ := json.Marshal(entries)
	next := r.file + ".next"
	if err := os.WriteFile(next, text, 0o666); err != nil {
		return err
	}
	if err := syncPath(next); err != nil {
		return err
	}
	if err := os.Rename(next, r.file); err != nil {
		return err
	}
	return syncPath(filepath.Dir(r.file))
}

// syncPath makes a file or a folder durable.
func syncPath(path string) error {
	if *bug == "fsync" {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}
