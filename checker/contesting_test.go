package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

// Among many viewers, differences must find all that it finds in each pair of them alone.
func TestManyViewersHideNoDifference(t *testing.T) {
	const viewers, brief = 12, 3 * time.Second
	long := func(views []view) []difference {
		return slices.DeleteFunc(differences(views, nil, 0, brief, look),
			func(d difference) bool { return d.span.Length() <= brief })
	}
	random, total := rand.New(rand.NewPCG(1, 2)), 0
	for range 30 {
		views := make([][]view, viewers)
		for i := range views {
			changes := time.Duration(8+random.IntN(3)+5*(random.IntN(12)/11)) * time.Second
			for at := time.Duration(0); at < 20*time.Second; at += time.Second {
				instance := model.Instance{IP: "10.1.0.1", Weight: float64(min(at/changes, 1))}
				views[i] = append(views[i],
					view{Node: fmt.Sprint("s", i), Asked: at, Answered: at, Listed: []model.Instance{instance}})
			}
		}
		want := 0
		for i := range views {
			for _, other := range views[:i] {
				want += len(long(slices.Concat(views[i], other)))
			}
		}
		require.Len(t, long(slices.Concat(views...)), want)
		total += want
	}
	require.Positive(t, total)
}
