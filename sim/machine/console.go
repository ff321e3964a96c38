package machine

import "bytes"

// longestLine is the length at which an unterminated line is flushed.
const longestLine = 1 << 20

// print buffers output to a standard stream and emits the complete lines.
func (p *Process) print(stream int32, text []byte) {
	for {
		end := bytes.IndexByte(text, '\n')
		if end < 0 {
			break
		}
		line := text[:end]
		if len(p.partial[stream]) > 0 {
			p.partial[stream] = append(p.partial[stream], line...)
			line = p.partial[stream]
			p.partial[stream] = p.partial[stream][:0]
		}
		p.kernel.Print(int(stream), line)
		text = text[end+1:]
	}
	if len(text) > 0 {
		p.partial[stream] = append(p.partial[stream], text...)
		if len(p.partial[stream]) >= longestLine {
			p.flushStream(stream)
		}
	}
}

// Flush emits any unterminated output lines, and passes the changes in shared mappings to their files. Call it before
// the process ends.
func (p *Process) Flush() {
	p.WriteBack()
	p.flushStream(stdout)
	p.flushStream(stderr)
}

func (p *Process) flushStream(stream int32) {
	if len(p.partial[stream]) > 0 {
		p.kernel.Print(int(stream), p.partial[stream])
		p.partial[stream] = nil
	}
}
