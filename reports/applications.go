package reports

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/reports/timeline"
)

// shownApplications is what a run's page says about a team's own providers and consumers.
type shownApplications struct {
	Service string
	// Request describes the request that muster sends, if any.
	Request string
	// Programs has the providers, and then the consumers if there are any.
	Programs []shownProgram
}

// shownProgram is the program of the applications with one role.
type shownProgram struct {
	Role, Machines string
	// Command is empty in a Go test, and if muster's own client StandsIn.
	Command  string
	StandsIn bool
}

// applicationsOf returns the applications in a run's scenario. A Go test has no scenario, and so none.
func applicationsOf(r run.Run) model.Applications {
	var scenario struct {
		Applications model.Applications `json:"applications"`
	}
	_ = json.Unmarshal(r.Details, &scenario)
	return scenario.Applications
}

// untestedCalls says that a pass is only about lists, if some runs have passed with a team's programs but no request.
func untestedCalls(results []Result) []brief.Note {
	if !slices.ContainsFunc(results, func(r Result) bool {
		given := applicationsOf(r.Run)
		return given.Provider+given.Consumer != "" && given.Request == nil && !r.failed()
	}) {
		return nil
	}
	return []brief.Note{{Text: "no call was tested, only lists; add --request :PORT/PATH to call the consumer"}}
}

// showApplications returns nil for a run without applications.
func (s *shownRun) showApplications() *shownApplications {
	machines := s.Run.Applications()
	if len(machines) == 0 {
		return nil
	}
	given := applicationsOf(s.Run)
	shown := &shownApplications{Service: cmp.Or(given.Service, timeline.ServiceOfApplications(s.history))}
	if given.Request != nil {
		request := given.Request.WithDefaults()
		shown.Request = fmt.Sprintf("%s %s, %g times a second to each consumer", request.Method, request.URL,
			request.Rate)
	}
	commands := map[string]string{run.RoleProvider: given.Provider, run.RoleConsumer: given.Consumer}
	for _, role := range []string{run.RoleProvider, run.RoleConsumer} {
		var names []string
		for _, m := range machines {
			if m.Role == role {
				names = append(names, m.Name)
			}
		}
		if len(names) > 0 {
			shown.Programs = append(shown.Programs, shownProgram{
				Role: role, Machines: words.SomeOf(names), Command: commands[role],
				StandsIn: given.Any() && commands[role] == "",
			})
		}
	}
	return shown
}

// figuresOfLists are the impacts that lists show.
var figuresOfLists = []verdict.Property{
	"dead_listed", "dead_healthy", "live_missing", "live_unhealthy", "listed_twice", "empty_lists", "change_delay",
}

// figuresOfApplications are the impacts that describe the applications, if a run has any.
var figuresOfApplications = slices.Concat(figuresOfLists,
	[]verdict.Property{"failed_calls", "request_outage", "request_latency"})

// isShownByApplications reports whether the lanes of applications show a property best.
func isShownByApplications(property verdict.Property) bool {
	judges := []verdict.Property{verdict.Listed, verdict.Pushed, verdict.Served}
	return slices.Contains(judges, property) || slices.Contains(figuresOfApplications, property)
}
