// Package diagnose finds the likely cause of a failure, by comparing failing and passing runs of one build.
//
//	diagnose.go  the stages, their order and their shares of the budget
//	run.go       what is kept of a run
//	code.go      turns a run's probes and log lines into steps
//	vary.go      the small changes of a case
//	faults.go    tests which faults are needed
//	moment.go    finds when the failure becomes certain
//	tally.go     counts the runs that execute each line
//	rank.go      ranks source lines and log lines
//	messages.go  selects the messages that lead to the failure
//	gist.go      says what a message holds about the affected instance
//	seeds.go     counts the seeds that would confirm a fix
//	doubts.go    says what the inquiry lacked
//
// It sees a program only through its coverage, its log and its messages.
package diagnose
