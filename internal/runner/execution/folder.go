package execution

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"
	"github.com/klauspost/compress/gzip"

	"muster/model"
	"muster/model/run"
	"muster/model/runfiles"
)

// lineWriter appends JSON lines to a file. Lines reach it only when they are flushed.
type lineWriter struct {
	file     *os.File
	buffered bytes.Buffer
	encoder  *json.Encoder
	// lines counts the run's lines, including lines before a checkpoint that were not copied.
	lines int
}

func newLineWriter(path string) (*lineWriter, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return nil, err
	}
	file, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	w := &lineWriter{file: file}
	w.encoder = json.NewEncoder(&w.buffered)
	w.encoder.SetEscapeHTML(false)
	return w, nil
}

func (w *lineWriter) write(value any) error {
	w.lines++
	if err := w.encoder.Encode(value); err != nil {
		return fmt.Errorf("%s: %w", w.file.Name(), err)
	}
	return nil
}

// writeRecord is like write, but avoids reflection.
func (w *lineWriter) writeRecord(record model.Record) error {
	w.lines++
	line, err := record.AppendJSON(w.buffered.AvailableBuffer())
	if err != nil {
		return fmt.Errorf("%s: %w", w.file.Name(), err)
	}
	w.buffered.Write(append(line, '\n'))
	return nil
}

// follow advances the writer to a line count. It copies the missing lines from the same file in past, unless past is
// "".
func (w *lineWriter) follow(past run.Folder, name string, lines int) error {
	has := w.lines
	w.lines = lines
	if past == "" {
		return nil
	}
	var file io.ReadCloser
	var err error
	if name == run.HistoryFile {
		file, err = past.OpenHistory()
	} else {
		file, err = os.Open(past.Path(name))
	}
	if err != nil {
		return err
	}
	defer file.Close()
	rest, copied := bufio.NewReader(file), bufio.NewWriterSize(w.file, 1<<16)
	if err := w.flush(); err != nil {
		return err
	}
	for number := range lines {
		line, err := rest.ReadBytes('\n')
		if err != nil {
			return fmt.Errorf("%s: line %d of %d: %w", past.Path(name), number+1, lines, err)
		}
		if number < has {
			continue
		}
		if _, err := copied.Write(line); err != nil {
			return err
		}
	}
	return copied.Flush()
}

func (w *lineWriter) flush() error {
	_, err := w.buffered.WriteTo(w.file)
	return err
}

func (w *lineWriter) close() error { return errors.Join(w.flush(), w.file.Close()) }

// largeHistory is the size in bytes from which a finished history is compressed.
const largeHistory = 128 << 20

// setHistoryEnd rewrites a finished history atomically, with a header that has the run's end. It compresses a history
// of at least compressFrom bytes.
func setHistoryEnd(folder run.Folder, header model.Header, compressFrom int64) error {
	first, err := json.Marshal(header)
	if err != nil {
		return fmt.Errorf("history header: %w", err)
	}
	path := folder.Path(run.HistoryFile)
	old, err := os.Open(path)
	if err != nil {
		return err
	}
	defer old.Close()
	info, err := old.Stat()
	if err != nil {
		return err
	}
	rest := bufio.NewReader(old)
	if _, err := rest.ReadString('\n'); err != nil {
		return fmt.Errorf("%s: header: %w", path, err)
	}
	lines := io.MultiReader(bytes.NewReader(append(first, '\n')), rest)
	if info.Size() < compressFrom {
		return replaceFile(path, func(file io.Writer) error {
			_, err := io.Copy(file, lines)
			return err
		})
	}
	err = replaceFile(folder.Path(run.CompressedHistoryFile), func(file io.Writer) error {
		buffered := bufio.NewWriterSize(file, 1<<16)
		compressor := gzip.NewWriter(buffered)
		_, err := io.Copy(compressor, lines)
		return errors.Join(err, compressor.Close(), buffered.Flush())
	})
	if err != nil {
		return err
	}
	return os.Remove(path)
}

// replaceFile writes a file atomically.
func replaceFile(path string, write func(io.Writer) error) error {
	pending, err := renameio.NewPendingFile(path, renameio.WithPermissions(0o666), renameio.WithExistingPermissions())
	if err != nil {
		return err
	}
	defer pending.Cleanup()
	if err := write(pending); err != nil {
		return err
	}
	return pending.CloseAtomicallyReplace()
}

// emptyFolder removes a run's files.
func emptyFolder(folder run.Folder) error {
	if folder == NoFolder {
		return nil
	}
	return runfiles.Remove(folder)
}
