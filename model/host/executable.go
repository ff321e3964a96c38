package host

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"regexp"
	"sync"
)

// BuildHash returns a SHA-256 hash that identifies the running executable.
var BuildHash = sync.OnceValues(func() (string, error) {
	path, err := os.Executable()
	if err != nil {
		return "", err
	}
	return hashFile(path)
})

// buildID matches what the go command writes near the start of a program. Its last part is a hash of the content.
var buildID = regexp.MustCompile(`Go(\x00\x00| build ID: ")[\w-]{20}(/[\w-]{20}){3}`)

// hashFile reads only the start of a program if that has a build ID.
func hashFile(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	start, err := io.ReadAll(io.LimitReader(file, 32<<10))
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	hash.Write(start)
	if !buildID.Match(start) {
		if _, err := io.Copy(hash, file); err != nil {
			return "", err
		}
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}
