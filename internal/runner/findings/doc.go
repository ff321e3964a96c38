// Package findings lists the bugs of released servers that muster reproduces, and the hunts: searches for unknown bugs.
//
// A bug is a value: the builds with and without it, a scenario, and the property that it violates. A hunt generates a
// new scenario from each seed. The servers are releases, unmodified except for the stand-ins of Consul, and package
// clients uses them as documented.
package findings
