// Package sweep spreads work over seeds: over the processors of one computer or over many, through a queue that loses
// nothing and counts nothing twice. It knows nothing of what the work is.
//
// The queue is a NATS server with JetStream: one that Start starts, or any other. In it lie
//
//	muster.work.ID                     pieces of work, in the order in which they are handed out
//	muster.result.BUILD.TASK.SEED      one result for each task and seed
//	muster.given-up.BUILD.TASK.SEED    why there is none
//
// and an object store with the files of a plan and what Keep puts there.
//
// BUILD and TASK are hashes, so a result belongs to what was done and to nothing else. The stream of results takes one
// message a subject and refuses a second. A worker hands in its results before it acknowledges a piece. So whoever is
// killed, and whenever: either the result is there, or the piece is handed out again, and whoever gets it then skips
// what is there. The jobs of a piece that workers die of are handed out one by one, as muster.work.ID.BUILD.TASK.SEED,
// and only the one at fault is given up.
//
// Queue.Sweep hands out what has no result yet, and so goes on where another one stopped. Queue.Work takes pieces.
package sweep
