package stage

import (
	"slices"
	"strings"

	"muster/internal/runner/execution"
	"muster/model/run"
)

// Node says where muster's node, or a program in its place, listens and finds its files.
type Node struct {
	Name, Address string
	// Members are the addresses of the first members.
	Members []string
	// Data is a folder. The files are used only if the deployment needs them.
	Data, MembersFile, FailpointsFile, AccountsFile string
}

// Arguments returns the node's command line without the program. The scenario's own arguments come last, after more.
func (n Node) Arguments(d execution.Deployment, more ...string) []string {
	membership := []string{"--members", strings.Join(n.Members, ",")}
	if d.Needs(run.NeedsMembersFile) {
		membership = []string{"--members-file", n.MembersFile}
	}
	arguments := slices.Concat([]string{"--addr", n.Address}, membership, []string{"--data", n.Data, "--insecure"})
	if d.Needs(run.NeedsFailpointsFile) {
		arguments = append(arguments, "--failpoints", n.FailpointsFile)
	}
	if d.Cluster.Accounts != nil {
		arguments = append(arguments, "--accounts", n.AccountsFile)
	}
	return slices.Concat(arguments, more, d.Cluster.NodeArguments(n.Name))
}

// Packages names the user's packages that the nodes run at first and after an upgrade, and their comma-separated build
// tags. Each may be empty.
type Packages struct{ Node, Next, Tags string }

// Record adds the packages to a run's options, and to the flags of the command that repeats it.
func (p Packages) Record(ending *execution.Ending) {
	for _, given := range []struct{ option, flag, value string }{
		{run.OptionNode, "--node", p.Node}, {run.OptionNext, "--node-next", p.Next}, {run.OptionTags, "--tags", p.Tags},
	} {
		if given.value != "" {
			ending.Options[given.option] = given.value
			ending.Flags = append(ending.Flags, given.flag, given.value)
		}
	}
}
