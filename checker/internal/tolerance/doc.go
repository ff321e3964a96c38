// Package tolerance excuses the mismatches that follow from the design of a system, and counts them. table.go defines
// every tolerance, and rule.go the kinds of rule. The other files hold the rules, by topic.
package tolerance
