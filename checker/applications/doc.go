// Package applications compares what providers do, what the registry lists, and what consumers hold. A run uses it to
// decide how long to wait, and the checkers use it to judge the run's history, so the two cannot disagree.
//
//	the provider   the nodes list it                        the consumer lists it   at fault
//	runs           no, although they list muster's client   anything                the provider's library
//	runs           no, nor muster's client                  anything                the registry
//	runs           only some, or one does not answer        anything                the registry
//	runs           yes                                      no                      the consumer's library
//	is dead        only some                                anything                the registry
//	is dead        no                                       yes                     the consumer's library
//
// A consumer is not at fault if muster's own subscriber is out of date too. A dead provider that all nodes still
// list is only measured: without its heartbeats, its lease is unknown.
package applications
