package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Episode is two faults that overlap. Its set-up leaves hidden state, such as a wrong clock or a log that lags. Its
// trigger then makes the cluster rely on that state:
//
//	set-up    |=================================|
//	trigger   |<- Lead ->|<------- Lasts ------>|
//
// The catalog and the tours of a search are made of episodes.
type Episode struct {
	// SetUp is empty for a trigger alone.
	SetUp   SetUp
	Trigger Trigger
	// Members holds the numbers of the cluster's members. A fault of a majority affects the first ones, and the last
	// one is the node that lags. Nil stands for 1, 2 and 3.
	Members []int
	// Lead is the time from the set-up to the trigger. Below [Episode.MinLead] it counts as that.
	Lead time.Duration
	// Lasts is the time from the trigger until both faults are undone. A trigger that restarts nodes does that at once,
	// and only the set-up lasts.
	Lasts time.Duration
}

// String returns the names of the set-up and the trigger: "clock-back+leader-cut-off".
func (e Episode) String() string {
	if e.SetUp == "" {
		return string(e.Trigger)
	}
	return fmt.Sprintf("%s+%s", e.SetUp, e.Trigger)
}

// act is a set-up or a trigger.
type act struct {
	// steps has times from the start of the act.
	steps Plan
	// atTrigger comes just before the trigger, and undo at the end of the episode.
	atTrigger, undo []Fault
	// settles is the time from a set-up's last step to the earliest trigger. Zero means 2 s.
	settles time.Duration
	// restarts is set for a trigger after which all nodes soon run again.
	restarts bool
}

// length returns the time by which all steps have taken effect.
func (a act) length() time.Duration {
	if len(a.steps) == 0 {
		return 0
	}
	last := a.steps[len(a.steps)-1]
	return last.At + last.Within
}

// MinLead returns how long the set-up needs before the trigger can come.
func (e Episode) MinLead() time.Duration {
	if e.SetUp == "" {
		return 0
	}
	setUp := e.setUp()
	return setUp.length() + cmp.Or(setUp.settles, 2*time.Second)
}

// Plan returns the steps of the episode when it begins at a time. It panics if the set-up or the trigger is not among
// [SetUps] or [Triggers], or needs more members.
func (e Episode) Plan(from time.Duration) Plan {
	setUp := e.setUp()
	trigger := e.trigger()
	triggeredAt := from + max(e.Lead, e.MinLead())
	undoneAt := triggeredAt + max(e.Lasts, trigger.length())
	return slices.Concat(setUp.steps.after(from), allAt(triggeredAt, setUp.atTrigger),
		trigger.steps.after(triggeredAt), allAt(undoneAt, trigger.undo), allAt(undoneAt, setUp.undo))
}

// members returns the roles of all members.
func (e Episode) members() (roles []Role) {
	numbers := e.Members
	if numbers == nil {
		numbers = []int{1, 2, 3}
	}
	for _, number := range numbers {
		roles = append(roles, Node(number))
	}
	return roles
}

// lastMember returns the role of a member that is not in the majority, unless there are fewer than three.
func (e Episode) lastMember() Role {
	members := e.members()
	return members[len(members)-1]
}

// majority returns the roles of the smallest majority.
func (e Episode) majority() []Role {
	members := e.members()
	return members[:len(members)/2+1]
}

// after returns the plan with all its times later by a delay.
func (p Plan) after(delay time.Duration) Plan {
	p = slices.Clone(p)
	for i := range p {
		p[i].At += delay
	}
	return p
}

// allAt returns steps that inject faults one after another, at one time.
func allAt(at time.Duration, faults []Fault) (plan Plan) {
	for _, fault := range faults {
		plan = append(plan, At(at, fault))
	}
	return plan
}
