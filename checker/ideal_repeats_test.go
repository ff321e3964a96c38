package checker_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
)

// A list that repeats the last one of its observer is not checked again. An observer's first list always is.
func TestRepeatedListsCountLikeFirstOnes(t *testing.T) {
	properties := by(verdict.NoLoss, verdict.NoGhost, verdict.Kept, verdict.Spread, verdict.Expiry, verdict.AsWritten)
	for i := range *idealSeeds / 6 {
		w := simulate(*idealFirst + i)
		repeating, single := slices.Clone(w.records), slices.Clone(w.records)
		last := map[string][]model.Instance{}
		for n, r := range w.records {
			if r.Call != model.Observe {
				continue
			}
			single[n].Client = fmt.Sprint(r.Client, "-", r.Op)
			if r.Phase == model.OK && !slices.EqualFunc(r.Instances, last[r.Client], history.SameInstance) {
				last[r.Client] = r.Instances
			} else if r.Phase == model.OK {
				repeating[n].Instances = last[r.Client]
			}
		}
		want := judge(t, w, single, properties)
		for n, got := range judge(t, w, repeating, properties) {
			require.Equal(t, want[n].Coverage, got.Coverage, "%s; %v", got.Property, w)
		}
	}
}
