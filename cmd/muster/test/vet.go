package test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"muster/internal/runner/programs"
)

// vet lets go test build and vet the package for this computer, without running anything. It reports whether go test
// accepts the package, and otherwise prints go test's own report.
func (r *packageRun) vet(ctx context.Context) (accepted bool, _ error) {
	if r.pack.foreign {
		return true, nil
	}
	defer r.ifSlow("checking that go test builds and vets " + r.pack.ImportPath)()
	if r.buildsNatively(ctx) {
		return true, nil
	}
	// Only a run reports a failure as go test does. The program true takes the place of the test binary.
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

// buildsNatively reports whether the package's tests build for this computer and pass go vet. It keeps their binary in
// the cache, so that the go command need not link it again.
func (r *packageRun) buildsNatively(ctx context.Context) bool {
	cache, err := programs.Cache()
	if err != nil || len(r.pack.tests()) == 0 {
		return false
	}
	key := sha256.Sum256([]byte(r.pack.Dir))
	binary := filepath.Join(cache, fmt.Sprintf("native-%x.test", key[:12]))
	return r.goCommand(ctx, "test", "-c", "-o", binary, "-vet="+r.Vet, r.pack.ImportPath).Run() == nil
}
