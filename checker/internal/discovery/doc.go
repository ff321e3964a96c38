// Package discovery judges a team's own providers and consumers. They promise no times, so a mismatch is a violation
// only if it lasts for Bounds.Recover in a period without faults:
//
//	faults     |=====|                      |==|
//	mismatch      |-----------------|         |-----------------------| the end of the run
//	                 |<- Recover ->|           |<- Recover ->|
//	                 late                      stuck
//
// Package applications defines the mismatches, and who is at fault.
package discovery
