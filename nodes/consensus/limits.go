package consensus

import "fmt"

// DescribeLimits says in words who may connect to the port of Raft.
func DescribeLimits() string {
	return fmt.Sprintf("only from members' hosts; with authentication an introduction in %v, %d at a time", introductionTimeout, strangersLimit)
}
