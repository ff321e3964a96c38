package plots

import (
	"encoding/xml"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestCallsCoverTheCellsInWhichTheyWereInProgress(t *testing.T) {
	require.Equal(t, [][]Outcome{{OK, Fail}, {Unknown}, {OK, Unknown}, nil, {Fail}}, outcomesByCell([]Operation{
		{"writes", 0, 0, Fail}, {"writes", 1, 0, OK}, {"writes", 2, 0, OK},
		{"writes", 1500 * time.Millisecond, time.Second, Unknown}, {"writes", 2100 * time.Millisecond, 0, OK},
		{"reads", 3500 * time.Millisecond, 0, OK}, {"writes", time.Hour, 0, Fail},
	}, "writes", 5*time.Second, 5))
}

func TestEveryFaultAndViolationHasAnAreaAtItsMoment(t *testing.T) {
	for _, n := range []int{0, 1, 3, 40} {
		for _, narrow := range []bool{false, true} {
			o := Overview{Timeline: Timeline{Lasted: time.Minute}, Narrow: narrow}
			for i := range n {
				at, label := time.Minute*time.Duration(i+1)/time.Duration(n), strings.Repeat("<b>&", 1+i)
				o.Windows = append(o.Windows, Window{at, at + time.Second, label, run.DiskFamily})
				o.Violations = append(o.Violations, Violation{At: at, Property: label})
			}
			picture, axis, areas := o.Draw()
			require.NoError(t, xml.Unmarshal(picture.SVG, new(struct{})))
			require.Len(t, areas, 2*n)
			for _, a := range areas {
				which := fmt.Sprintf("%d, narrow %t: %+v", n, narrow, a)
				require.InDelta(t, a.Left+a.Width/2, axis.Left+axis.Width*a.At.Minutes(), a.Width/2+0.002, which)
				require.InDelta(t, axis.Top+axis.Height/2, a.Top+a.Height/2, (axis.Height-a.Height)/2, which)
			}
		}
	}
}
