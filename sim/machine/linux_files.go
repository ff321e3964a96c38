package machine

// These functions serve the calls of linux_descriptors.go for files, directories, devices and notifiers.

func defineFileCalls(t linuxTable) {}

// readEntry reads at the descriptor's offset. For an empty notifier it returns EAGAIN, and the caller waits.
func (p *Process) readEntry(r *request, d *descriptor, into []byte) (int64, errno) { return 0, enosys }

// writeEntry writes all pieces at the descriptor's offset. It may sleep first.
func (p *Process) writeEntry(r *request, d *descriptor, pieces ...[]byte) (int64, errno) {
	return 0, enosys
}

// closeEntry releases a descriptor whose last duplicate was closed.
func (p *Process) closeEntry(d *descriptor) {}

// lockEntry implements the commands of fcntl that lock.
func (p *Process) lockEntry(r *request, d *descriptor) (int64, errno) { return 0, enosys }

// notifications returns how many bytes a notifier has to read.
func (p *Process) notifications(d *descriptor) int { return 0 }
