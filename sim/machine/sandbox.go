package machine

import "errors"

// errNoPage refuses a program that could escape its sandbox. The engine puts an empty memory at address 0, where
// unchecked code would access the host's memory.
var errNoPage = errors.New("the module's initial memory must be at least 1 page")

// checkMemory refuses a module whose memory cannot be isolated without bounds checks, in either mode. The engine itself
// refuses imported, shared, 64-bit and multiple memories. It always checks table accesses, memory.copy and memory.fill.
func checkMemory(wasm []byte) error {
	if len(wasm) < moduleHeader {
		return nil // the engine reports malformed modules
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
