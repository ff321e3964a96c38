package clients

import (
	"maps"
	"math/rand/v2"
	"slices"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// changesLittle draws whether a client's next write is a small change; see model.Variety.SmallChanges.
func changesLittle(w *worker.Worker) bool { return w.Load.Variety.SmallChanges && w.Random.IntN(3) > 0 }

// stepTowards returns an instance with one of its differences from a goal removed: a field, or one key of its metadata.
// A node that leaves that part out of a comparison, a checksum or a merge then misses the whole write.
func stepTowards(random *rand.Rand, from, goal model.Instance) model.Instance {
	var steps []model.Instance
	add := func(differs bool, change func(*model.Instance)) {
		if differs {
			step := from
			change(&step)
			steps = append(steps, step)
		}
	}
	add(from.Weight != goal.Weight, func(i *model.Instance) { i.Weight = goal.Weight })
	add(from.Enabled != goal.Enabled, func(i *model.Instance) { i.Enabled = goal.Enabled })
	add(from.Healthy != goal.Healthy, func(i *model.Instance) { i.Healthy = goal.Healthy })
	keys := slices.AppendSeq(slices.Collect(maps.Keys(from.Metadata)), maps.Keys(goal.Metadata))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		was, had := from.Metadata[key]
		value, has := goal.Metadata[key]
		add(had != has || was != value, func(i *model.Instance) {
			i.Metadata = map[string]string{}
			maps.Copy(i.Metadata, from.Metadata)
			i.Metadata[key] = value
			if !has {
				delete(i.Metadata, key)
			}
		})
	}
	if len(steps) == 0 {
		return from
	}
	return draw.OneOf(random, steps...)
}
