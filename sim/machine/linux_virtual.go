package machine

import (
	"muster/sim/disk"
)

// virtualFile is a file that is not on the disk. The zero value is one that does not exist.
type virtualFile struct {
	mode   disk.FileMode
	target string // of a symbolic link
	direct node   // where a link leads whatever its target says
}

func (p *Process) virtualFile(absolute string) virtualFile {
	switch absolute {
	case "/dev":
		return virtualFile{mode: disk.TypeDirectory | 0o755}
	case AssertionsPath, "/dev/null":
		return virtualFile{mode: disk.TypeDevice | 0o666}
	}
	return virtualFile{}
}

func (p *Process) virtualNames(absolute string) []string { return nil }

func (p *Process) readVirtual(d *descriptor, into []byte, offset *int64) (int64, errno) { return 0, ok }

func (p *Process) writeVirtual(d *descriptor, pieces [][]byte) (total int64, err errno) {
	for _, piece := range pieces {
		total += int64(len(piece))
	}
	return total, ok
}
