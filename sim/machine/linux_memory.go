package machine

import "muster/sim/disk"

func defineMemoryCalls(t linuxTable) {}

// writeBack copies what the program has stored in its shared mappings of a file to the file. Call it before the file's
// content is read, truncated or synced.
func (p *Process) writeBack(inode disk.Inode) {}
