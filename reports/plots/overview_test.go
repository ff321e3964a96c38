package plots

import (
	"encoding/xml"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/vg"

	"muster/model/run"
)

func TestCallsCoverTheCellsInWhichTheyWereInProgress(t *testing.T) {
	require.Equal(t, [][]Outcome{{OK, Fail}, {Unknown}, {OK, Unknown}, nil, {Fail}}, outcomesByCell([]Operation{
		{"writes", 0, 0, Fail}, {"writes", 1, 0, OK}, {"writes", 2, 0, OK},
		{"writes", 1500 * time.Millisecond, time.Second, Unknown}, {"writes", 2100 * time.Millisecond, 0, OK},
		{"reads", 3500 * time.Millisecond, 0, OK}, {"writes", time.Hour, 0, Fail},
	}, "writes", 5*time.Second, 5))
}

func TestAViolationIsMarkedInTheBlockOfItsGroup(t *testing.T) {
	calls := []Operation{{Kind: "writes"}}
	o := Overview{Timeline: Timeline{Lasted: time.Minute}, Kinds: []string{"writes"}, Blocks: []Block{
		{Lane: Lane{Node: "n1", Stretches: []Stretch{{Until: time.Minute}}}, Group: "Raft", Operations: calls},
		{Lane: Lane{Node: "n1"}, Group: "Distro", Operations: calls},
	}}
	// A diamond in a block has a rim of paper, like that in the row of violations.
	rim := regexp.MustCompile(`<path d="M[1-9][\d.]*,([\d.]+)L[^"]*" style="fill:#FFFFFE" />`)
	heights := func(group string) (all []string) {
		o.Violations = []Violation{{At: time.Second, Property: "kept", Node: "n1", Group: group}}
		picture, _, _ := o.Draw()
		for _, found := range rim.FindAllStringSubmatch(string(picture.SVG), -1) {
			all = append(all, found[1])
		}
		return all
	}
	both := heights("")
	require.Len(t, both, 3)
	require.Equal(t, both[:2], heights("Raft"))
	require.Equal(t, []string{both[0], both[2]}, heights("Distro"))
}

func TestTheLegendNamesTheColoursInUse(t *testing.T) {
	o := Overview{Violations: []Violation{{}}, Blocks: []Block{{
		Lane:       Lane{Stretches: []Stretch{{State: Leader}, {State: Down}, {State: Paused}}},
		Operations: []Operation{{}}, WrongLists: []Window{{}},
	}}}
	o.Windows = []Window{{Family: run.DiskFamily}, {Family: run.ClockFamily}, {Family: run.DiskFamily}}
	var labels []string
	for _, line := range o.legend(phoneWidth / 2) {
		var used vg.Length
		for _, e := range line {
			labels = append(labels, e.label)
			used += e.width()
		}
		require.LessOrEqual(t, used, phoneWidth/2)
	}
	require.Equal(t, []string{
		"violation", "call ok", "failed", "unknown or slow", "list out of date", "leader", "down or paused",
		"disk fault", "clock fault",
	}, labels)
	require.Equal(t, [][]entry{nil}, Overview{}.legend(width))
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
