package model

// This file keeps the released names that have a plainer one.

// Deed is the former name of Action.
type Deed = Action

// Beat is the former name of Heartbeat.
const Beat = Heartbeat
