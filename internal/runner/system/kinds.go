package system

// Kind says where a server comes from. Kinds can be combined with |.
//
// Prefer the description's data and [Capabilities]: code that asks for the kind must be reviewed for each new kind.
// Ask for it if it is the real reason. A test in tools/repo counts those lines.
type Kind uint8

// The kinds of server.
const (
	// KindOwnNode is muster's node. Only it must show the catalog's expected violations.
	KindOwnNode Kind = 1 << iota
	// KindUsersNode is a program with the command line and the contract of muster's node. It may lack some flags.
	KindUsersNode
	// KindNacosTarget is a running cluster with Nacos's API. It may be any implementation.
	KindNacosTarget
	// KindBuiltIn is a registry that one of muster's drivers fetches and starts.
	KindBuiltIn
	// KindFile is a registry that a system file declares.
	KindFile
	// KindFinding is a known bug or a store of package findings. It brings its own clients and scenario.
	KindFinding

	// AnyNode starts with the command line of muster's node.
	AnyNode = KindOwnNode | KindUsersNode
	// AnyRegistry has a driver, and a contract other than the one that scenarios are written for.
	AnyRegistry = KindBuiltIn | KindFile
)

// Is reports whether the server has one of some kinds.
func (s Server) Is(kinds Kind) bool { return s.Kind&kinds != 0 }
