package repo

import (
	"context"
	"time"

	"muster/checker"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/explore"
	"muster/scenarios/shrink"
)

// make api does not look behind an alias into internal/. So this file uses the released fields and methods of such
// types, and stops compiling if one of them changes.
var (
	_ = checker.Sentence{
		T: time.Second, Text: "", Property: checker.Property(""), About: "",
		Clauses: []checker.Clause{{Text: "", Shown: ""}},
	}
	_ = checker.Evidence{
		T: time.Second, Text: "", Client: "", Op: int64(1), Node: "", Service: &model.Service{}, Instance: "",
		Orders: "", Stack: "", File: "",
	}
	_ = checker.Kind("")
	_ = shrink.Forks{NewStage: func() scenarios.Stage { return nil }, Seed: uint64(1)}

	_ func() string                                                          = explore.Feature("").Sort
	_ func() error                                                           = new(shrink.Forks).Close
	_ func(context.Context, scenarios.Scenario, run.Folder) (run.Run, error) = new(shrink.Forks).Drive
)
