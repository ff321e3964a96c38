// Package findings lists the bugs of released servers that muster finds again, and the hunts for unknown ones.
//
// A bug is a value: the builds with and without it, a scenario, and the property that it violates. A hunt draws a new
// scenario from each seed. The servers are unmodified releases. Package clients uses them as their documentation says.
package findings
