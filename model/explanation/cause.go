package explanation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/model/nacosrelease"
	"muster/model/words"
)

// Cause holds what a failure needs of its nodes, as found by repeating the original run without it.
type Cause struct {
	// Switches counts the defects and the imitated behaviours that were tested.
	Switches int `json:"switches,omitempty"`
	// RecursWithoutAll is set if the failure stays when all of those are off.
	RecursWithoutAll bool `json:"recurs_without_all,omitempty"`
	// Needs are each enough to remove for the failure to go away.
	Needs []Need `json:"needs,omitempty"`
	// Spare holds switches and settings that can all be removed while the failure stays.
	Spare Need `json:"-"`
	// Behaviours describe the switches of Needs.
	Behaviours []Behaviour `json:"behaviours,omitempty"`
	// Incomplete is set if the budget ended the search.
	Incomplete bool `json:"incomplete,omitempty"`
}

// Need is a switch, a setting or a long timer without which a failure goes away. It has several switches or settings if
// all of them must be removed.
type Need struct {
	Switches []string          `json:"switches,omitempty"`
	Settings map[string]string `json:"settings,omitempty"`
	// Timer describes a timer, and Shorter is the setting that shortens it, as "name=value".
	Timer   string `json:"timer,omitempty"`
	Shorter string `json:"shorter,omitempty"`
	// Of the seeds that fail with it, Passed pass without it, and Changed violate the property in another way or
	// by far less.
	Passed  int `json:"passed"`
	Changed int `json:"changed,omitempty"`
}

// Behaviour is what an operator needs to know of a defect or an imitated behaviour.
type Behaviour struct {
	Name string `json:"name"`
	Does string `json:"does,omitempty"`
	// Releases names the releases of Nacos that have it. If it is empty, so are the fields below.
	Releases string `json:"releases,omitempty"`
	// Fixed is the first release without it, if any.
	Fixed string `json:"fixed,omitempty"`
	// Settings are those that govern it, each with its value if the run sets one.
	Settings []string `json:"settings,omitempty"`
	// Notes are further sentences.
	Notes []string `json:"notes,omitempty"`
}

// Describe returns the description of a switch in a run with some settings. does says what goes wrong.
func Describe(name, does string, settings map[string]string) Behaviour {
	b := Behaviour{Name: name, Does: does}
	s, isOfNacos := nacosrelease.Find(name)
	if !isOfNacos {
		return b
	}
	b.Releases = s.Releases()
	b.Fixed = string(s.Fixed)
	for _, setting := range s.Settings {
		if value, isSet := settings[setting]; isSet {
			setting += " (now " + value + ")"
		}
		b.Settings = append(b.Settings, setting)
	}
	if s.Note != "" {
		b.Notes = append(b.Notes, s.Note)
	}
	if s.Rarer != "" {
		b.Notes = append(b.Notes, "In real Nacos it shows only "+s.Rarer+".")
	}
	return b
}

// Row is a labelled sentence.
type Row struct{ Label, Text string }

// Rows returns the sentences on the cause. There are none if nothing was tested. property names what is violated.
func (c Cause) Rows(property string) (rows []Row) {
	for _, need := range c.Needs {
		if need.Timer != "" {
			rows = append(rows, Row{"Cause", "A timer: " + need.Timer + "."})
		}
		rows = append(rows, Row{"Cause", need.text(property)})
		for _, b := range c.Behaviours {
			if slices.Contains(need.Switches, b.Name) {
				rows = append(rows, b.rows()...)
			}
		}
	}
	switch {
	case c.Incomplete:
		rows = append(rows, Row{"Cause", "The budget ran out before all behaviours and settings were tested."})
	case c.RecursWithoutAll:
		rows = append(rows, Row{"Cause", "No imitated behaviour or defect is to blame: the run still fails when all " +
			"are switched off."})
	case c.Switches > 0 && len(c.Behaviours) == 0:
		tested := words.Plural(c.Switches, "imitated behaviour or defect", "imitated behaviours and defects")
		rows = append(rows, Row{"Cause", "Of " + tested + ", none is needed with every failing seed."})
	}
	return rows
}

// text says what becomes of the failure without the need.
func (n Need) text(property string) string {
	names := slices.Clone(n.Switches)
	for _, key := range slices.Sorted(maps.Keys(n.Settings)) {
		names = append(names, "the setting "+key+"="+n.Settings[key])
	}
	without := "Without " + words.ListOf(names)
	if len(names) > 1 {
		without += " together"
	}
	if n.Shorter != "" {
		without = "Tested: with " + n.Shorter
	}
	seeds := Share{Count: n.Passed, Of: n.Passed + n.Changed}
	switch {
	case n.Changed > 0:
		return fmt.Sprintf("%s, this failure goes away. But with %v seeds that now fail, %s is then violated in "+
			"another way, or by far less.", without, Share{Count: n.Changed, Of: seeds.Of}, property)
	case n.Passed == 1:
		return fmt.Sprintf("%s, %s holds. That may be chance, because only one seed could be compared.", without,
			property)
	}
	return fmt.Sprintf("%s, %s holds with %v seeds that now fail.", without, property, seeds)
}

func (b Behaviour) rows() (rows []Row) {
	if b.Does != "" {
		rows = append(rows, Row{"Cause", b.Name + ": " + b.Does + "."})
	}
	if b.Releases == "" {
		return rows
	}
	setting := "No setting of Nacos is known to govern it."
	if len(b.Settings) > 0 {
		setting = "It is governed by " + words.ListOf(b.Settings) + "."
	}
	release := "No release that muster knows fixes it."
	if b.Fixed != "" {
		release = "It is fixed in " + b.Fixed + "."
	}
	sentences := append([]string{"It is in " + b.Releases + ".", release}, b.Notes...)
	return append(rows, Row{"Setting", setting}, Row{"Release", strings.Join(sentences, " ")})
}
