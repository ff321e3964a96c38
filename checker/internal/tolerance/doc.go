// Package tolerance excuses the mismatches that follow from the design of a system, and counts them. table.go defines
// every tolerance, rule.go the kinds of rule, and site.go the places at which checkers apply them. The other files hold
// the rules, by topic.
package tolerance
