package history

import (
	"muster/checker/account"
	"muster/model/run"
)

// Design returns which path the calls of the run take. A system that speaks Nacos's protocols has both of its paths.
func (in Input) Design() account.Design {
	type key struct{}
	return Cached(in, key{}, func(in Input) account.Design {
		traits := in.Traits()
		usesDistro := !traits.Watches
		if traits.IsPresumed {
			usesDistro = traits.RaftPort != 0
		}
		d := account.Design{GoTest: in.IsGoTest()}
		d.TwoPaths = usesDistro && !d.GoTest && in.Run.Options[run.OptionServer] == ""
		d.UpdatesNeedRaft = d.TwoPaths && !traits.UpdateReplaces
		return d
	})
}
