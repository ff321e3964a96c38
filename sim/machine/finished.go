package machine

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync"

	"muster/sim/guest/restructure"
	"muster/sim/internal/jit"
)

// cacheName names the files that are derived from the code.
func (c *Code) cacheName() string { return c.SHA256() + "-" + restructure.Revision()[:16] }

// finishBody returns the function that gives muster's compiler the final bodies of a deferred module, one at a time. A
// run with cached machine code may never call it.
func (c *Code) finishBody() jit.Finisher {
	finisher := sync.OnceValues(func() (*restructure.Finisher, error) { return restructure.NewFinisher(c.wasm) })
	return func(function int) ([]byte, error) {
		f, err := finisher()
		if f == nil {
			return c.parsed.Bodies[function], err
		}
		return f.Body(function), nil
	}
}

// forWazero returns the module with all functions finished, and without the data segments that are in its initial
// image. wazero needs it even to find its cached machine code, so it is cached too.
func (c *Code) forWazero(ctx context.Context) ([]byte, error) {
	path := filepath.Join(c.engine.cache, "finished", c.cacheName())
	if saved, err := os.ReadFile(path); err == nil && len(saved) > crc32.Size {
		module, sum := saved[:len(saved)-crc32.Size], saved[len(saved)-crc32.Size:]
		if binary.LittleEndian.Uint32(sum) == crc32.ChecksumIEEE(module) {
			return module, nil
		}
	}
	module := c.withoutData()
	finisher, err := restructure.NewFinisher(module)
	if finisher == nil {
		return module, err
	}
	finished := make(chan []byte, 1)
	go func() { finished <- finisher.Module() }() // it has no side effects, so an interrupt need not wait for it
	select {
	case module = <-finished:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	c.engine.store(path, module, binary.LittleEndian.AppendUint32(nil, crc32.ChecksumIEEE(module)))
	return module, nil
}
