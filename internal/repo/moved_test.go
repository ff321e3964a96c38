package repo

import (
	"context"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/findings/clients"
	"muster/model"
	"muster/model/kv"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/explore"
	"muster/scenarios/shrink"
)

// make api does not look behind an alias into another package. So this file uses the released fields and methods of
// such types, and stops compiling if one of them changes.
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

// releasedStoreClient has the released methods of the interfaces of package clients.
type releasedStoreClient interface {
	Prepare(context.Context, string) error
	Do(context.Context, model.Call, kv.Data) (kv.Data, string, error)
	Inspect(context.Context, string) (kv.Data, error)
	Watch(context.Context, kv.Data, func(kv.Data)) (uint64, error)
	Operate(context.Context, model.Call, string, clients.Member) error
}

type storeClient interface {
	clients.Client
	clients.Inspector
	clients.Watcher
	clients.Operator
}

// Users implement these interfaces, so they may neither gain nor lose a method.
var (
	_ storeClient         = releasedStoreClient(nil)
	_ releasedStoreClient = storeClient(nil)
	_ clients.Connect     = func(string, []string, model.Load) (clients.Client, error) { return nil, nil }
	_                     = clients.Member{Name: "", URL: ""}
)

// testdata/checker-api.txt lists the released fields and methods of these types.
func TestTheCheckersMovedTypesKeepTheirMembers(t *testing.T) {
	var members []string
	for _, value := range []any{
		checker.Verdict{}, checker.Coverage{}, checker.Excuse{}, checker.Objective{}, checker.Impact{},
		checker.Outcome(""), checker.Tolerance(""), checker.Condition(""), checker.Bounds{}, checker.DataLoss{},
		checker.Exit{}, checker.Objectives{}, checker.Figures{}, checker.Figure{}, checker.OperationFigures{},
		checker.Latency{}, checker.Unavailability{}, checker.Window{}, checker.NodeUnavailability{}, checker.Failover{},
		checker.ExpiryFigures{}, checker.CutFigures{}, checker.SideFigures{}, checker.CallCount{},
		checker.MissingFigures{}, checker.MissedRate{}, checker.Harm{}, checker.WrongLists{},
	} {
		of := reflect.TypeOf(value)
		members = append(members, fmt.Sprintf("%s: %s, comparable %t", of.Name(), of.Kind(), of.Comparable()))
		for method := range of.Methods() {
			members = append(members, fmt.Sprintf("%s.%s %s", of.Name(), method.Name, method.Type))
		}
		if of.Kind() == reflect.Struct {
			for field := range of.Fields() {
				members = append(members, fmt.Sprintf("%s.%s %s", of.Name(), field.Name, field.Type))
			}
		}
	}
	// packages may change
	all := regexp.MustCompile(`\b[a-z]+\.`).ReplaceAllString(strings.Join(members, "\n")+"\n", "")
	released, err := os.ReadFile("testdata/checker-api.txt")
	require.NoError(t, err)
	require.Subset(t, strings.Split(all, "\n"), strings.Split(string(released), "\n"))
}
