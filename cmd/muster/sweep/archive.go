package sweep

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"muster/internal/runner/runs"
	"muster/model/runfiles"
	"muster/scenarios"

	"github.com/klauspost/compress/zstd"
)

// packFolder returns the contents of a folder as a zstd-compressed tar archive.
func packFolder(folder string) ([]byte, error) {
	var packed bytes.Buffer
	compressed, err := zstd.NewWriter(&packed, zstd.WithEncoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	archive := tar.NewWriter(compressed)
	if err := errors.Join(archive.AddFS(os.DirFS(folder)), archive.Close(), compressed.Close()); err != nil {
		return nil, fmt.Errorf("packing %s: %w", folder, err)
	}
	return packed.Bytes(), nil
}

// unpackFolder extracts an archive made by packFolder. It writes nothing outside folder.
func unpackFolder(packed []byte, folder string) error {
	compressed, err := zstd.NewReader(bytes.NewReader(packed))
	if err != nil {
		return err
	}
	defer compressed.Close()
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return err
	}
	root, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	defer root.Close()
	archive := tar.NewReader(compressed)
	for {
		head, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil && head.Typeflag == tar.TypeReg {
			err = unpackFile(root, filepath.FromSlash(head.Name), archive)
		}
		if err != nil {
			return fmt.Errorf("unpacking %s: %w", folder, err)
		}
	}
}

func unpackFile(root *os.Root, name string, content io.Reader) error {
	if err := root.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	file, err := root.Create(name)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	return errors.Join(err, file.Close())
}

// unpackRun unpacks a job's run into its folder. An earlier run there stays if that fails.
func unpackRun(packed []byte, j scenarios.Job) error {
	earlier, err := runfiles.SetAside(j.Folder)
	if err == nil {
		err = runfiles.Clear(j.Folder)
	}
	if err == nil {
		err = unpackFolder(packed, string(j.Folder))
	}
	if err == nil {
		err = runs.RecordOrigin(j)
	}
	if err != nil {
		return errors.Join(err, earlier.Restore())
	}
	return earlier.Discard()
}
