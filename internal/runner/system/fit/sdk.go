package fit

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/registries/nacos"
	"muster/scenarios"
)

// A prediction of Nacos needs Nacos's client too. One that waits 50 s for a paused node loses its lease, whereas
// muster's own moves on after 3 s.

// catalogTimeout is the usual timeout of the catalog. A built-in scenario with another has chosen it.
const catalogTimeout = 3 * time.Second

// sdkFields are the fields that toSDK decides.
var sdkFields = []string{fieldTimeout, fieldConnectTimeout, fieldRandomNodes}

// takesSDK reports whether the clients of a scenario stand for those of Nacos's SDK. Scripts and the clients beside a
// user's applications only probe the nodes. A search and a family draw their own clients.
func takesSDK(d system.Description, s scenarios.Scenario) bool {
	_, isFamily := s.Family()
	isDrawn := isFamily || facts.IsSearched(s.Name)
	hasOwnLibrary := s.Applications.Provider+s.Applications.Consumer != ""
	return imitates(d, s) && !isDrawn && !hasOwnLibrary && !s.Load.OnlyScripted()
}

// toSDK gives a scenario's clients the SDK's timeouts and choice of nodes, where it has no values of its own.
func toSDK(s scenarios.Scenario) scenarios.Scenario {
	isFitted := s.IsBuiltIn() && s.Cluster.AsNacos && len(s.Varied.Values) == 0 // as in a reproducer's Go test
	if isFitted {
		return s
	}
	isOpen := func(field string) bool { return s.IsDefault(field) && !s.Varied.Sets(field) }
	sdk := nacos.SDK(s.Load.Protocol)
	if isOpen(fieldRandomNodes) && isOpen(fieldRoaming) {
		s.Load.RandomNodes = sdk.RandomNodes
	}
	isChosenByCatalog := s.IsBuiltIn() && s.Load.Timeout != catalogTimeout
	if isOpen(fieldTimeout) && !isChosenByCatalog {
		s.Load.Timeout = sdk.Timeout
	}
	if isOpen(fieldConnectTimeout) && sdk.ConnectTimeout < s.Load.Timeout {
		s.Load.ConnectTimeout = sdk.ConnectTimeout
	}
	return s
}

// keptFromSDK names the fields in which a scenario that has been through toSDK keeps values of its own.
func keptFromSDK(s scenarios.Scenario) (all []run.Omission) {
	library := realNacos().Clients.Library
	for _, o := range library.Options(s.Load) {
		if o.Value != o.Default && slices.Contains(sdkFields, o.Name) {
			why := "the scenario overrides the defaults of " + library.Name
			all = append(all, run.Omission{Kind: run.Changed, What: describeOption(o), Why: why})
		}
	}
	return all
}
