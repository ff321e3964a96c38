package against

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"

	usercache "muster/model/cache"
)

// cache stores values by keys, both as JSON. It only saves time, so it ignores all errors. gzip's checksum detects a
// damaged file. Several processes may share the cache.
type cache struct {
	// folder is empty if there is none.
	folder    string
	writeOnly bool
}

func openCache(writeOnly bool) cache {
	folder, err := usercache.Path("compared")
	if err != nil || os.MkdirAll(folder, 0o777) != nil {
		return cache{}
	}
	return cache{folder, writeOnly}
}

// path returns the file for a key, or "".
func (c cache) path(key any) string {
	text, err := json.Marshal(key)
	if err != nil || c.folder == "" {
		return ""
	}
	return filepath.Join(c.folder, fmt.Sprintf("%x.json.gz", sha256.Sum256(text)))
}

// read reports whether it has found a value.
func (c cache) read(key, value any) bool {
	packed, err := os.ReadFile(c.path(key))
	if err != nil || c.writeOnly {
		return false
	}
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return false
	}
	text, err := io.ReadAll(reader)
	return err == nil && json.Unmarshal(text, value) == nil
}

func (c cache) write(key, value any) {
	var packed bytes.Buffer
	writer, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
	if path := c.path(key); path != "" && json.NewEncoder(writer).Encode(value) == nil && writer.Close() == nil {
		_ = renameio.WriteFile(path, packed.Bytes(), 0o666)
		_, _ = usercache.Path() // which prunes it, because a comparison may last for many hours
	}
}
