package reports

import "muster/checker"

// meanings says in one line what each property guarantees. A verdict's Guarantee has the exact definition.
var meanings = map[checker.Property]string{
	checker.Linearizable:     "Persistent writes and linearizable reads fit one order.",
	checker.LocalReads:       "Persistent writes and local reads fit one order.",
	checker.MonotonicReads:   "No client reads an older state than it has read before.",
	checker.Durable:          "Every acknowledged persistent write appears in time, and stays.",
	checker.Converged:        "Connected nodes come to list the same ephemeral instances.",
	checker.NoLoss:           "A live client's ephemeral instance stays listed and healthy.",
	checker.Kept:             "A node keeps the instances whose heartbeats it acknowledges.",
	checker.Spread:           "An ephemeral write reaches every connected node in time.",
	checker.NoGhost:          "No deregistered or expired instance stays listed.",
	checker.Expiry:           "A silent instance expires neither too early nor too late.",
	checker.Probed:           "Health checks notice when a server dies, and when it returns.",
	checker.AsWritten:        "Lists show the values that clients wrote.",
	checker.Scoped:           "No list shows data of another namespace, group or service.",
	checker.Services:         "Services and namespaces are listed exactly while they exist.",
	checker.Pushed:           "Subscribers learn of changes, within any promised time.",
	checker.NoRepeat:         "Subscribers do not keep getting pushes that change nothing.",
	checker.Available:        "A node that must answer does not keep failing requests.",
	checker.Steady:           "Without a fault, there is no election, suspicion or error.",
	checker.WellFormed:       "An answer that reports a success has the right form.",
	checker.Answers:          "A script's requests get the answers that the API defines.",
	checker.OneLeader:        "No two nodes lead in the same term.",
	checker.Stored:           "In the end, the store has every acknowledged entry.",
	checker.KeysLinearizable: "Reads and writes of keys fit one order.",
	checker.Fresh:            "A read shows the writes that are old enough.",
	checker.Watched:          "A watch delivers every change once, and in order.",
	checker.Leased:           "Keys last as long as their lease.",
	checker.Alike:            "Replicas at the same revision are identical.",
	checker.Asserted:         "No assertion inside a program fails.",
	checker.Running:          "No server exits unexpectedly.",
	checker.Released:         "Idle nodes release their memory, sockets and goroutines.",
	checker.Unblocked:        "No goroutine is deadlocked or leaked.",
	checker.Exercised:        "The run had enough traffic, and any faults had an effect.",
}
