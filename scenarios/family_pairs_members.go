package scenarios

import (
	"fmt"
	"time"

	"muster/model"
	"muster/model/run"
)

// In every-pair, the changes of the members are sorts of fault too. One trial crosses all three with another sort, and
// aims that at the newest member:
//
//	the sort     |=====|    |========|    |=====|    |=====|
//	at            leader        n4        any node   the next
//	members      add n4                  n5 for n4   remove n5

// memberTrial returns the trial of a sort. turn chooses among its forms.
func memberTrial(sort faultSort, turn int) Trial {
	const length, changeAfter = 10 * time.Second, 4 * time.Second
	added, replacing := Node(pairNodes+1), Node(pairNodes+2)
	atNewest := target{added, Node(1), Side(Node(1), Node(2))}
	place := fmt.Sprintf("%s, and a member that is added, replaced and removed", sort.name)
	const aim = "a cluster in which a member is added, replaced and removed"
	return timedTrial(place, aim, []faultSort{sort}, func(timing Timing) Scenario {
		var rounds []Plan
		from := pairFrom
		add := func(t target, form int, length time.Duration, changes ...Fault) {
			round := Plan{sort.step(t, form, from, from+length)}
			for _, change := range changes {
				at := from + changeAfter
				// Two of four voters would be lost for good, which no system survives.
				if round[0].Fault.Kind.Has(run.ErasesData) && change.Kind != run.KindAddNode {
					at = from + length + timing.Converge
				}
				round = append(round, At(at, change))
			}
			rounds = append(rounds, round)
			// A new node counts only once it has been in a stable majority.
			from = round.expanded().lastTime() + timing.Converge + pairWatch
		}
		add(atLeader, 0, length, AddNode(added))
		takeoverFrom := from
		bounds := tightBounds.OrDefaults()
		add(atNewest, 0, bounds.Detect+bounds.RemovedAfter+bounds.ExpirySlack+pairWatch)
		add(atNode(turn), turn, length, ReplaceNode(added, replacing))
		add(atNode(turn+1), turn+1, length, RemoveNode(replacing))
		s := aroundFaults(rounds, timing)
		s.Cluster = s.Cluster.WithSpares(2)
		// Only instances that die meanwhile show whether the others take over from the newest member. Consecutive
		// numbers have different responsible nodes.
		for i := range 2 * (pairNodes + 1) {
			dies := does(takeoverFrom, model.ClientSilent)
			s.Load.Scripted = append(s.Load.Scripted,
				script(fmt.Sprint("dies-with-newest-", i+1), i%pairNodes+1, scriptedService, len(s.Load.Scripted)+1,
					registers, dies))
		}
		return s
	})
}
