package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/internal/base/markdown"
	"muster/internal/base/words"
	"muster/internal/tools/mutants/mutant"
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
	// caught counts the mutants that were caught, by what caught them: "recording", "scenario", "explore" or "hangs".
	caught map[string]int
	// catches, noticeable and unnoticeable are rows of Markdown tables. A survivor without a reason is noticeable.
	catches, noticeable, unnoticeable []string
	unexplained                       []string
	// unfinished counts the mutants whose trial is of another build, or ended before the full limit. Uncaught mutants
	// that are labelled unnoticeable count as waived instead: catching them could only raise the figure.
	unfinished, waived int
}

// scoreOf sums up the trials. The trial of mutant.Watch identifies the current build.
func scoreOf(mutants []site, trials map[string]trial, reasons map[string]reason) score {
	s, control := score{caught: map[string]int{}}, trials[mutant.Watch]
	for _, m := range mutants {
		t := trials[m.name]
		why, explained := reasons[m.name]
		unnoticeable := explained && !why.noticeable && !t.caughtWithin(fullLimit)
		switch finished := t.Build == control.Build && t.over(fullLimit); {
		case !finished && unnoticeable:
			s.waived++
		case !finished:
			s.unfinished++
		}
		code := words.Truncated(strings.ReplaceAll(m.text, "`", "'"), 70)
		row := func(result, detail string) string {
			return markdown.Row(m.name, fmt.Sprintf("%s `%s`", strings.TrimPrefix(m.file, "nodes/"), m.function),
				fmt.Sprintf("`%s` %s", code, m.change), result, detail)
		}
		reach := "not reached"
		if control.printed(mutant.Changed + m.name) {
			reach = "changed"
		} else if control.printed(mutant.Reached + m.name) {
			reach = "same value"
		}
		survivor := row(reach, cmp.Or(why.text, "*no reason yet*"))
		switch {
		case unnoticeable:
			s.unnoticeable = append(s.unnoticeable, survivor)
		case t.Build == "": // never tried
		case t.caughtWithin(fullLimit):
			s.caught[strings.TrimSuffix(strings.Fields(t.Caught)[0], ":")]++
			s.catches = append(s.catches, row(t.Caught, fmt.Sprintf("%.1f", t.cpu().Seconds())))
		default:
			s.noticeable = append(s.noticeable, survivor)
			if !explained {
				s.unexplained = append(s.unexplained, m.name)
			}
		}
	}
	return s
}

// figure states the result in a paragraph.
func (s score) figure() string {
	caught := len(s.catches)
	var by []string
	for _, means := range slices.Sorted(maps.Keys(s.caught)) {
		by = append(by, fmt.Sprintf("%s %d", means, s.caught[means]))
	}
	all := caught + len(s.noticeable)
	text := fmt.Sprintf("**%d of the %d mutants that a client could notice are caught: %d %%** (%s).\n"+
		"No client could notice the other %d.\n", caught, all, 100*caught/max(all, 1), strings.Join(by, ", "),
		len(s.unnoticeable))
	if s.waived > 0 {
		text += fmt.Sprintf("%d of those were not tried for the full time with this build.\n", s.waived)
	}
	return text
}

func survivorTable(rows []string) string {
	return markdown.Header("survivor", "in", "mutation", "site", "reason") + strings.Join(rows, "")
}

// tables lists all mutants.
func (s score) tables() string {
	return "## Noticeable survivors\n\n" + survivorTable(s.noticeable) +
		"\n## Unnoticeable survivors\n\n" + survivorTable(s.unnoticeable) +
		"\n## Caught\n\n" + markdown.Header("caught", "in", "mutation", "by", "CPU s") + strings.Join(s.catches, "")
}

// check returns an error unless the target is met and every survivor has a reason.
func (s score) check() error {
	var problems []error
	if caught := len(s.catches); 100*caught < target*(caught+len(s.noticeable)) {
		problems = append(problems, fmt.Errorf("fewer than %d %% of the noticeable mutants are caught", target))
	}
	if len(s.unexplained) > 0 {
		problems = append(problems,
			fmt.Errorf("%s has no reason for %s", reasonsFile, strings.Join(s.unexplained, ", ")))
	}
	return errors.Join(problems...)
}
