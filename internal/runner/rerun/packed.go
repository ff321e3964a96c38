package rerun

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
)

// This file compresses the content of files that would otherwise be too large to commit.

// Pack compresses text with gzip.
func Pack(text []byte) []byte {
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	_, _ = writer.Write(text) // a buffer does not fail
	_ = writer.Close()
	return packed.Bytes()
}

// maxUnpacked limits what a small file can expand to.
const maxUnpacked = 256 << 20

// Unpack returns the text that was given to Pack.
func Unpack(packed []byte) (text []byte, err error) {
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(reader, maxUnpacked+1))
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("the compressed data is damaged: %w", err)
	case len(text) > maxUnpacked:
		return nil, fmt.Errorf("the compressed data expands to more than %d MiB", maxUnpacked>>20)
	}
	return text, nil
}
