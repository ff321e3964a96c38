package simulate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner/coverage"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/model/words"
)

// unrunCode is the subject of the omission that names code which never ran.
const unrunCode = "code that never ran"

// maxUnrunParts is how many parts that omission names.
const maxUnrunParts = 5

// watchCode adds probes to the user's server, if the batch has one. The function that it returns says which of that
// code the runs since then have not reached. Probes change no run.
func (b *Batch) watchCode(ctx context.Context) (unrun func() []run.Omission, _ error) {
	on := b.Runner.System
	hasUsersCode := on != nil && (on.Server.Program.Package != "" || on.Spec.Checkout() != "")
	if !hasUsersCode || on.Programs == nil {
		return func() []run.Omission { return nil }, nil
	}
	probed, err := on.Programs.Probed(ctx)
	if err != nil {
		return nil, err
	}
	blocks, err := coverage.BlocksOf(ctx, probed.Examined()) // now, before the sources are edited
	if err != nil {
		return nil, err
	}
	b.Runner.System = on.WithPrograms(probed)
	return func() []run.Omission {
		if len(blocks) == 0 {
			return nil
		}
		return describeUnrun(on, blocks.Unrun(coverage.ReachedBy(probed.Examined().Probes())))
	}, nil
}

func describeUnrun(on *open.System, parts []coverage.Part) []run.Omission {
	if len(parts) == 0 {
		return nil
	}
	var names []string
	for _, part := range parts[:min(len(parts), maxUnrunParts)] {
		names = append(names, part.String())
	}
	if rest := len(parts) - len(names); rest > 0 {
		names = append(names, fmt.Sprint(words.Counted(rest, "smaller part"), ", which --coverprofile shows"))
	}
	sentences := slices.DeleteFunc([]string{words.ListOf(names), fit.SnapshotAdvice(on.Description)},
		func(sentence string) bool { return sentence == "" })
	return []run.Omission{{Kind: run.NotChecked, What: unrunCode, Why: strings.Join(sentences, "; ")}}
}
