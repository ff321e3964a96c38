package live

import "os"

// replaceFile writes a file by a rename, so that a running program never reads a part of it. It does not sync, which
// would delay the fault that the file belongs to.
func replaceFile(path, text string) error {
	if err := os.WriteFile(path+".new", []byte(text), 0o666); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
