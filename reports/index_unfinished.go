package reports

import (
	"maps"
	"path"
	"slices"

	"muster/model/run"
)

// A command marks its runs as unfinished before it makes them, because it may be killed. So the files of a run that
// is in progress look like those of an interrupted one. Only the lock of its folder tells them apart.

// isUnfinished reports whether a run has not ended. One in which a violation has been found already counts as a result.
func (r Result) isUnfinished() bool {
	return r.Run.Ending().Kind == run.Unfinished && len(r.violated()) == 0
}

// forgetInterruptions removes what a command has recorded for the case that it is killed.
func forgetInterruptions(count *runCount, omitted *omissions) {
	count.Gaps = slices.DeleteFunc(count.Gaps, func(o run.Omission) bool { return o.Kind == run.Interrupted })
	maps.DeleteFunc(omitted.groups, func(key omissionKey, _ *omissionGroup) bool { return key.kind == run.Interrupted })
}

// addUnfinished links to the runs that have not ended, and keeps the headline from reading as a final result.
func (p *indexPage) addUnfinished(isRunning bool, out string, unfinished []Result) error {
	for _, r := range unfinished {
		link, err := relative(out, string(r.Folder))
		if err != nil {
			return err
		}
		name := r.Run.Varied.Title(r.Run.Scenario) + " seed " + r.Seed()
		p.Unfinished = append(p.Unfinished, runLink{name, path.Join(link, run.ReportFile)})
	}
	p.IsRunning = isRunning
	state := "not finished"
	if isRunning {
		state = "still running"
	} else if len(unfinished) == 0 {
		return nil
	}
	if len(p.Scenarios) > 0 {
		state += "; so far: " + p.Headline
	}
	p.Headline = state
	if p.Mood != "bad" {
		p.Mood = "unsure"
	}
	return nil
}
