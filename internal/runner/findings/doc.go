// Package findings lists the systems that bring their own clients and scenario: the known bugs of released servers, and
// the stores in which to search for unknown ones. The flag --registry names both.
//
// A bug is a value: the builds with and without it, a scenario, and the property that it violates. A store draws a new
// scenario from each seed. The servers are releases, unmodified except for the stand-ins of Consul, and the programs in
// cmd/storeclients use them as documented.
package findings
