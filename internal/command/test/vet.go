package test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
)

// vet lets go test build and vet the package for this computer, without running anything. It reports whether go test
// accepts the package, and otherwise prints go test's own report.
func (r *packageRun) vet(ctx context.Context) (accepted bool, _ error) {
	if r.pack.foreign {
		return true, nil
	}
	defer r.ifSlow("checking that go test builds and vets " + r.pack.ImportPath)()
	// The program true takes the place of the test binary.
	command := r.goCommand(ctx, "test", "-json", "-exec=true", "-vet="+r.Vet, r.pack.ImportPath)
	var messages bytes.Buffer
	command.Stderr = &messages
	output, err := command.Output()
	if err == nil || ctx.Err() != nil {
		return err == nil, ctx.Err()
	}
	var events []event
	for line := range bytes.Lines(output) {
		if e := (event{}); json.Unmarshal(line, &e) == nil && e.Action != "start" {
			events = append(events, e)
		}
	}
	if !slices.ContainsFunc(events, func(e event) bool { return e.Action == "fail" }) {
		return false, fmt.Errorf("go test: %w\n%s", err, bytes.TrimSpace(messages.Bytes()))
	}
	fmt.Fprint(r.Stderr, &messages)
	for _, e := range events {
		if e.Action == "build-output" && !r.JSON {
			fmt.Fprint(r.Stderr, e.Output)
		} else {
			r.out.emit(e)
		}
	}
	return false, nil
}
