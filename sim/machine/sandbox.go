package machine

import "errors"

// errNoPage is the error of a program that could leave its sandbox: as long as a memory has no page, the engine takes
// it to begin at address 0, and code without bounds checks reads and writes the simulator's own memory there.
var errNoPage = errors.New("its memory has no page to begin with: want a minimum of 1")

// checkMemory refuses programs whose memory could not be kept apart if loads and stores were not checked, whether they
// are or not. The engine itself refuses what else could get around that: memories that are imported, shared or of 64
// bits, and more than one. It goes on checking accesses to tables, and those that copy or fill memory.
func checkMemory(wasm []byte) error {
	if len(wasm) < moduleHeader {
		return nil // the engine knows what to say
	}
	for r := (reader{wasm[moduleHeader:]}); len(r.rest) > 0; {
		id := r.byte()
		content, err := r.take(r.unsigned())
		if err != nil {
			return nil
		}
		if id != memorySection {
			continue
		}
		section := reader{content}
		if count, _, pages := section.unsigned(), section.byte(), section.unsigned(); count > 0 && pages == 0 {
			return errNoPage
		}
	}
	return nil
}
