// Package userstate locates what muster keeps for a user. That is not in the cache, which may be deleted or shared.
package userstate

import (
	"os"
	"path/filepath"
)

// Folder returns the path of a folder of state, which need not exist. It fails if there is no home folder.
func Folder(name string) (string, error) {
	state := os.Getenv("XDG_STATE_HOME")
	if !filepath.IsAbs(state) {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", err
		}
		state = filepath.Join(home, ".local", "state")
	}
	return filepath.Join(state, "muster", name), nil
}
