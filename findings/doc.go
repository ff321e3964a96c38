// Package findings is the table of bugs of other people's servers that muster finds again: each a value that says which
// releases have it and which do not, what befalls the cluster, and which property turns red. The servers are unmodified
// releases, the clients (package clients) use them as their documentation says, and the faults are those of any
// scenario.
//
// It imports scenarios and the simulator; only commands import it.
package findings
