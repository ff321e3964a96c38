package reports

import (
	"cmp"
	"encoding/json"
	"slices"

	"muster/checker"
	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
	"muster/reports/timeline"
)

// shownApplications is what a run's page says about a team's own providers and consumers.
type shownApplications struct {
	Service string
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

// showApplications returns nil for a run without applications.
func (s *story) showApplications() *shownApplications {
	machines := s.Run.Applications()
	if len(machines) == 0 {
		return nil
	}
	var scenario struct {
		Applications model.Applications `json:"applications"`
	}
	_ = json.Unmarshal(s.Run.Details, &scenario) // a Go test has no scenario
	given := scenario.Applications
	shown := &shownApplications{Service: cmp.Or(given.Service, timeline.ServiceOfApplications(s.history))}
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

// figuresOfLists are the impacts that describe the applications, if a run has any.
var figuresOfLists = []checker.Property{
	"dead_listed", "dead_healthy", "live_missing", "live_unhealthy", "listed_twice", "empty_lists", "change_delay",
}

// describedBy returns what an impact describes in a run with applications.
func describedBy(impact checker.Property) string {
	switch {
	case slices.Contains(figuresOfLists, impact):
		return "the applications"
	case impact == "elections" || impact == "leaderless":
		return "the nodes"
	}
	return "muster's own load"
}

// isShownByApplications reports whether the lanes of applications show a property best.
func isShownByApplications(property checker.Property) bool {
	return property == checker.Listed || property == checker.Pushed || slices.Contains(figuresOfLists, property)
}
