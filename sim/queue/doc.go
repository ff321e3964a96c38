// Package queue is a world's event queue. Popping an event advances the true time.
//
// Events are values, never closures, so a queue can be copied with its world. An event's kind selects its handler.
// Machines, network and disks each own a range of kinds.
package queue
