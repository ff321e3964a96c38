package live

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"muster/model/run"
)

// maxServerLog is how much of each of a server's own log files is kept, in bytes from its end.
const maxServerLog = 32 << 20

// keepServerLogs copies the log files that a node has written into the run folder, as logs/NODE-server. A later call,
// after the node has lost its disk, makes logs/NODE-server-2. What the node prints is recorded anyway.
func (s *Stage) keepServerLogs(p *process) error {
	if p.log == "" {
		return nil
	}
	from := filepath.Dir(p.log)
	entries, err := os.ReadDir(from)
	if errors.Is(err, fs.ErrNotExist) { // the node has not got that far
		return nil
	}
	into := s.folder.Path(run.LogsFolder, p.name+"-server")
	for number := 2; exists(into); number++ {
		into = s.folder.Path(run.LogsFolder, fmt.Sprintf("%s-server-%d", p.name, number))
	}
	for _, entry := range entries {
		if entry.Type().IsRegular() && strings.Contains(entry.Name(), ".log") {
			err = errors.Join(err, copyEnd(filepath.Join(from, entry.Name()), filepath.Join(into, entry.Name())))
		}
	}
	if err != nil {
		return fmt.Errorf("keeping the logs of %s: %w", p.name, err)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// copyEnd copies the last maxServerLog bytes of a file, unless it is empty.
func copyEnd(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	size, err := source.Seek(0, io.SeekEnd)
	if err != nil || size == 0 {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	copied, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(copied, io.NewSectionReader(source, max(0, size-maxServerLog), maxServerLog))
	return errors.Join(err, copied.Close())
}
