// Package simulated is the simulated stage: it runs scenarios on machines of package sim, in virtual time, so that a
// run can be repeated bit for bit from its seed.
//
// The nodes n1, n2, … are the first machines, at 10.0.0.1, 10.0.0.2, …, where muster's node listens on port 8848. The
// clients' machines follow. All boot at true time zero.
//
// A stage can be forked and saved, because its state is a world and plain data. A Replayer replays a run up to a given
// time, and saves checkpoints in the run folder to speed up later replays.
//
// The package translates scenarios into operations on worlds. It knows registries only by their command lines and logs,
// and must not judge what happens.
package simulated
