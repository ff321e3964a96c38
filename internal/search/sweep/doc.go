// Package sweep distributes seeded jobs to workers on one or many computers, and delivers each result exactly once. It
// does not know what the jobs do.
//
// The queue is a NATS server with JetStream, from [Start] or elsewhere. It holds
//
//	muster.work.ID                     pieces of work, in the order in which they are handed out
//	muster.result.BUILD.TASK.SEED      one result for each task and seed
//	muster.given-up.BUILD.TASK.SEED    why there is none
//
// and an object store with the files of a plan and what Keep puts there.
//
// BUILD and TASK are content hashes. The result stream accepts one message per subject, and a worker stores its results
// before it acknowledges a piece. If a worker dies, its piece is redelivered and the next worker skips the finished
// jobs. A piece that keeps killing workers is split into single jobs (muster.work.ID.BUILD.TASK.SEED), so that only the
// faulty one is given up.
//
// [Queue.Sweep] queues the jobs without a result, and so resumes an interrupted sweep. [Queue.Work] runs a worker.
package sweep
