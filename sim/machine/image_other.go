//go:build !linux

package machine

import (
	"errors"
	"os"
)

func memoryFile([]byte) (*os.File, error) { return nil, errors.ErrUnsupported }

func mapFile([]byte, *os.File) error { return errors.ErrUnsupported }

func writtenPages([]byte) ([]span, error) { return nil, errors.ErrUnsupported }

func populate([]byte) {}

func forbid([]byte) error { return errors.ErrUnsupported }

func discard([]byte) error { return errors.ErrUnsupported }
