package exercise

import (
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/changes"
	"muster/model/words"
)

// unmadeChanges returns a shortfall if the load has changes that were never made. Each ends with a write, which its
// client repeats until it succeeds.
func unmadeChanges(in history.Input) []shortfall {
	load, _ := in.Load()
	all := changes.Of(load.Variety)
	if len(all) == 0 {
		return nil
	}
	isMade := map[string]bool{}
	for _, o := range in.Operations() {
		sent := &o.Invoked
		if sent.Call != model.Heartbeat && sent.T >= load.Variety.ChangesAt {
			isMade[sent.Client] = o.Completed.Phase == model.OK
		}
	}
	var unmade []string
	for _, change := range all {
		if !isMade[model.ChangePrefix+change.Name] {
			unmade = append(unmade, change.Name)
		}
	}
	if len(unmade) == 0 {
		return nil
	}
	return []shortfall{shortfallf(verdict.CauseUnobserved, "changes", in.End(),
		"%d of %s may not have been made, such as %s; "+
			"their clients use all nodes but the last, and never fail over",
		len(unmade), words.Counted(len(all), "change"), unmade[0])}
}
