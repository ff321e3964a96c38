package run

import "time"

// Phases is the number of consecutive seeds that cover the phases of a system's periodic tasks and of its clients'
// heartbeats.
const Phases = 8

// Phase says where a run's seed has put its plan, relative to those tasks.
type Phase struct {
	// Part is the part of Period in which the plan began, from 0 to Phases-1.
	Part int `json:"part"`
	// Period is the time over which seeds move the plan.
	Period time.Duration `json:"period_ns"`
	// Shift is how much later than written the plan ran. Details has the moved times.
	Shift time.Duration `json:"shift_ns"`
}
