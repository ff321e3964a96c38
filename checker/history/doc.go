// Package history reads what a run has recorded, and indexes it: operations, lists, subscriptions, members, bounds,
// tolerances and the traits of its system. It judges nothing. Start with [Input].
package history
