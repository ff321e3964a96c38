package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/internal/mutants/mutant"
)

// reason says why a mutant survives.
type reason struct {
	// noticeable is true if a client could notice the mutant.
	noticeable bool
	text       string
}

// parseReasons reads lines such as "abcdef unnoticeable Only the capacity of a buffer changes."
func parseReasons(text string) (map[string]reason, error) {
	reasons := map[string]reason{}
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		if len(words) < 3 || words[1] != "noticeable" && words[1] != "unnoticeable" {
			return nil, fmt.Errorf("line %d must have a name, noticeable or unnoticeable, and a reason", i+1)
		}
		if _, twice := reasons[words[0]]; twice {
			return nil, fmt.Errorf("line %d: %s already has a reason", i+1, words[0])
		}
		reasons[words[0]] = reason{words[1] == "noticeable", strings.Join(words[2:], " ")}
	}
	return reasons, nil
}

// target is the share of the noticeable mutants that must be caught, in percent.
const target = 90

// score is the result of a campaign.
type score struct {
	// caught counts the mutants that were caught, by what caught them: "recording", "explore" or "hangs".
	caught map[string]int
	// A survivor without a reason counts as noticeable.
	noticeable, unnoticeable int
	unexplained              []string
	// unfinished counts the mutants whose trial is of another build, or ended before the full limit.
	unfinished int
	// survivors and catches are rows of Markdown tables.
	survivors, catches []string
}

// scoreOf sums up the trials. The trial of mutant.Watch identifies the current build.
func scoreOf(mutants []site, trials map[string]trial, reasons map[string]reason) score {
	s, control := score{caught: map[string]int{}}, trials[mutant.Watch]
	for _, m := range mutants {
		t := trials[m.name]
		if t.Build != control.Build || !t.over(fullLimit) {
			s.unfinished++
		}
		if t.Build == "" {
			continue // never tried
		}
		row := fmt.Sprintf("| %s | %s `%s` | `%s` %s ", m.name, strings.TrimPrefix(m.file, "nodes/"), m.function,
			strings.ReplaceAll(shorten(m.text), "|", `\|`), strings.ReplaceAll(m.change, "|", `\|`))
		if t.caughtWithin(fullLimit) {
			s.caught[strings.TrimSuffix(strings.Fields(t.Caught)[0], ":")]++
			s.catches = append(s.catches, row+fmt.Sprintf("| %s | %.1f |", t.Caught, t.cpu().Seconds()))
			continue
		}
		why, explained := reasons[m.name]
		class := "yes"
		switch {
		case !explained:
			s.noticeable, s.unexplained = s.noticeable+1, append(s.unexplained, m.name)
			class, why.text = "?", "*no reason yet*"
		case why.noticeable:
			s.noticeable++
		default:
			s.unnoticeable, class = s.unnoticeable+1, "no"
		}
		reach := "not reached"
		if control.printed(mutant.Changed + m.name) {
			reach = "changed"
		} else if control.printed(mutant.Reached + m.name) {
			reach = "same value"
		}
		s.survivors = append(s.survivors, row+fmt.Sprintf("| %s | %s | %s |", reach, class, why.text))
	}
	return s
}

func shorten(code string) string {
	const most = 70
	if runes := []rune(strings.ReplaceAll(code, "`", "'")); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return strings.ReplaceAll(code, "`", "'")
}

// figure states the result in a paragraph.
func (s score) figure() string {
	caught := len(s.catches)
	var by []string
	for _, means := range slices.Sorted(maps.Keys(s.caught)) {
		by = append(by, fmt.Sprintf("%s %d", means, s.caught[means]))
	}
	return fmt.Sprintf("**%d of the %d mutants that a client could notice are caught: %d %%** (%s).\n"+
		"No client could notice the other %d.\n", caught, caught+s.noticeable, 100*caught/max(caught+s.noticeable, 1),
		strings.Join(by, ", "), s.unnoticeable)
}

func (s score) survivorTable() string {
	return "| survivor | in | mutation | site | noticeable | reason |\n|---|---|---|---|---|---|\n" +
		strings.Join(s.survivors, "\n") + "\n"
}

func (s score) catchTable() string {
	return "| caught | in | mutation | by | CPU s |\n|---|---|---|---|---|\n" + strings.Join(s.catches, "\n") + "\n"
}

// check returns an error unless the target is met and every survivor has a reason.
func (s score) check() error {
	var problems []error
	if caught := len(s.catches); 100*caught < target*(caught+s.noticeable) {
		problems = append(problems, fmt.Errorf("fewer than %d %% of the noticeable mutants are caught", target))
	}
	if len(s.unexplained) > 0 {
		problems = append(problems,
			fmt.Errorf("%s has no reason for %s", reasonsFile, strings.Join(s.unexplained, ", ")))
	}
	return errors.Join(problems...)
}
