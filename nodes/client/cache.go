package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"muster/model"
)

// CacheFolder is a directory with one file per list. The zero value stores nothing.
//
// It is the failover cache of Nacos's clients (client/naming/backups, DiskCache), for a start while no node answers.
type CacheFolder string

// kept is the content of a file.
type kept struct {
	Service   model.Service    `json:"service"`
	Clusters  string           `json:"clusters"`
	Instances []model.Instance `json:"instances"`
	Made      int64            `json:"made_ms"`
	CacheFor  time.Duration    `json:"cache_for_ns"`
}

func (f CacheFolder) file(service model.Service, clusters string) string {
	return filepath.Join(string(f), url.PathEscape(service.String()+"@@"+clusters)+".json")
}

// Keep replaces the stored list of the same service and clusters. After an error the old list remains.
func (f CacheFolder) Keep(listing Listing) error {
	if f == "" {
		return nil
	}
	text, err := json.Marshal(kept(listing))
	if err != nil {
		return fmt.Errorf("cache the list of %s: %w", listing.Service, err)
	}
	path := f.file(listing.Service, listing.Clusters)
	if err := os.MkdirAll(string(f), 0o777); err != nil {
		return fmt.Errorf("cache the list of %s: %w", listing.Service, err)
	}
	// The rename keeps readers from seeing half a file. A cache needs no fsync.
	if err = os.WriteFile(path+".new", text, 0o666); err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		return fmt.Errorf("cache the list of %s: %w", listing.Service, err)
	}
	return nil
}

// Find returns a stored list, or false if there is none or it is unreadable. An unreadable list is also an error.
func (f CacheFolder) Find(service model.Service, clusters string) (Listing, bool, error) {
	if f == "" {
		return Listing{}, false, nil
	}
	text, err := os.ReadFile(f.file(service, clusters))
	if errors.Is(err, fs.ErrNotExist) {
		return Listing{}, false, nil
	}
	var found kept
	if err == nil {
		err = json.Unmarshal(text, &found)
	}
	if err == nil && (found.Service != service || found.Clusters != clusters) {
		err = fmt.Errorf("the file is for service %s and clusters %q", found.Service, found.Clusters)
	}
	if err != nil {
		return Listing{}, false, fmt.Errorf("read the cached list of %s from %s: %w",
			service, f.file(service, clusters), err)
	}
	return Listing(found), true, nil
}
