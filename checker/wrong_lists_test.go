package checker

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWrongListsJoinOverlappingLapses(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	s := ephemeralSketch(60).registers("c1", a, 1, 1.1).registers("c2", b, 1, 1.1).
		allObserve(3, 10, a, b).allObserve(10, 12, b).allObserve(12, 14).allObserve(14, 20, a).
		allObserve(20, 30, a, b).allObserve(30, 35, sick(a)).allObserve(35, 60, a, b)
	var atN1 []string
	for _, w := range Measure(s.input()).WrongLists {
		if w.Holder == "n1" {
			atN1 = append(atN1, fmt.Sprintf("%.0f–%.0f %d %s %s", w.From/1000, w.To/1000, w.Instances, w.Flaw,
				w.Instance))
		}
	}
	require.Equal(t, []string{
		"10–20 2 missing " + b.Key().String(), "30–35 1 missing " + b.Key().String(),
		"30–35 1 unhealthy " + a.Key().String(),
	}, atN1)
}
