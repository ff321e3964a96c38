// Package rerun repeats a run on an edited program, and says whether the run stayed the same.
//
// A seed alone survives an edit that changes no logic, except under preemption, where an edit adds sites and moves
// lines. So a stored run has a [Record]. Its anchors find the lines again, its delays replace the drawn ones, and its
// fingerprint shows when the new run first differs.
package rerun
