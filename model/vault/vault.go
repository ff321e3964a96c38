// Package vault keeps secret values out of what muster prints and stores. A reference such as hidden:0123456789abcdef
// takes the place of each, and the value goes into a file that only its user can read.
//
// A reference is a hash with the user's random key. So one value always has one reference on a computer, and nobody
// without the key can confirm a guess.
package vault

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/google/renameio/v2"

	"muster/model/host"
)

// The folders of the values; see host.CreateStateFolder. Earlier releases saved only headers.
const folderName, earlierFolderName = "secrets", "headers"

const prefix = "hidden:"

// Reference matches a reference.
var Reference = regexp.MustCompile(prefix + `[0-9a-f]{16}`)

// Without a folder, the key and the values last as long as the process, which is enough for a run.
var (
	unsavedKey    = sync.OnceValue(rand.Text)
	unsavedValues sync.Map
)

// Sum returns a hash of a text with the user's key.
func Sum(text string) []byte {
	key, err := savedKey()
	if err != nil {
		key = []byte(unsavedKey())
	}
	hash := hmac.New(sha256.New, key)
	hash.Write([]byte(text))
	return hash.Sum(nil)
}

// savedKey returns the user's key, and creates it at its first use.
func savedKey() ([]byte, error) {
	folder, err := host.CreateStateFolder(folderName)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(folder, "key")
	if key, err := os.ReadFile(path); !errors.Is(err, fs.ErrNotExist) {
		return key, err
	}
	draft := path + "." + rand.Text()
	defer os.Remove(draft)
	if err := renameio.WriteFile(draft, []byte(rand.Text()), 0o600); err != nil {
		return nil, err
	}
	_ = os.Link(draft, path) // unlike a rename, it keeps a key that another process has just made
	return os.ReadFile(path)
}

// Hide saves a value, and returns its reference.
func Hide(value string) (reference string) {
	id := fmt.Sprintf("%.8x", Sum("value "+value))
	if saved, _ := find(id); saved == value {
		return prefix + id
	}
	folder, err := host.CreateStateFolder(folderName)
	if err != nil || renameio.WriteFile(filepath.Join(folder, id), []byte(value), 0o600) != nil {
		unsavedValues.Store(id, value)
	}
	return prefix + id
}

// Variable returns the name of the variable that gives the value of a reference on another computer.
func Variable(reference string) string {
	return "MUSTER_HIDDEN_" + strings.TrimPrefix(reference, prefix)
}

// Reveal returns a text with the value of each reference. It keeps and returns the references that are neither saved
// nor given by their Variable.
func Reveal(text string) (revealed string, missing []string) {
	revealed = Reference.ReplaceAllStringFunc(text, func(reference string) string {
		value, isKnown := find(strings.TrimPrefix(reference, prefix))
		if !isKnown {
			value, isKnown = os.LookupEnv(Variable(reference))
		}
		if !isKnown {
			missing = append(missing, reference)
			return reference
		}
		return value
	})
	return revealed, missing
}

func find(id string) (value string, isFound bool) {
	if value, isFound := unsavedValues.Load(id); isFound {
		return value.(string), true
	}
	for _, name := range []string{folderName, earlierFolderName} {
		if folder, err := host.FindStateFolder(name); folder != "" && err == nil {
			if content, err := os.ReadFile(filepath.Join(folder, id)); err == nil {
				return string(content), true
			}
		}
	}
	return "", false
}
