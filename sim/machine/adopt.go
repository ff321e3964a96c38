package machine

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"
)

// Adopt copies missing compiled code from another engine's cache folder. It ignores errors: code that is missing or
// made for another processor is compiled again.
func (e *Engine) Adopt(from string) {
	_ = filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil
		}
		relative, err := filepath.Rel(from, path)
		if err != nil {
			return nil
		}
		to := filepath.Join(e.cache, relative)
		if _, err := os.Stat(to); err == nil {
			return nil
		}
		_ = copyTo(to, path)
		return nil
	})
}

func copyTo(to, from string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := renameio.NewPendingFile(to)
	if err != nil {
		return err
	}
	defer target.Cleanup()
	if _, err := io.Copy(target, source); err != nil {
		return err
	}
	return target.CloseAtomicallyReplace()
}
