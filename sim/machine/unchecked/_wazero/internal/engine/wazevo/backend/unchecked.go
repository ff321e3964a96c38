//go:build unchecked

package backend

// Rewind discards everything that has been emitted for the function.
func (c *compiler) Rewind() {
	c.buf = c.buf[:0]
	c.relocations = c.relocations[:0]
	c.sourceOffsets = c.sourceOffsets[:0]
}
