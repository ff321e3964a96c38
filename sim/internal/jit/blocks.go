package jit

// statement is a step of a basic block.
type statement struct {
	kind statementKind
	size uint8 // of a store, in bytes
	// variable receives the value or the result.
	variable variable
	// live holds the variables that are read afterwards.
	live variables
	// value is an offset, or the function to call.
	value   int64
	a, b, c *expression

	// For calls:
	forgets variables // the variables that are zero afterwards
	entry   entry
	catches bool // the result says whether the callee unwound; otherwise its unwinding skips this function
}

type statementKind uint8

const (
	enter      statementKind = iota // allocates the frame and clears the live variables
	set                             // variable = a
	setContext                      // the context at value = a
	store                           // the memory at a+value = b
	copyMemory                      // c bytes from b to a
	fillMemory                      // c bytes at a with b
	callHost
	callDirect
	callIndirect // the function at index a of the table
	increment    // adds 1 to the counter whose host address is value
	removed
)

// clobbers reports whether the statement overwrites the registers of variables.
func (s *statement) clobbers() bool { return s.kind == callDirect || s.kind == callIndirect }

// killed returns the variables whose earlier values are not needed afterwards.
func (s *statement) killed() variables { return s.variable.killed() | s.forgets }

func (s *statement) reads() (all variables) {
	if s.a != nil {
		all = s.a.reads
	}
	if s.b != nil {
		all |= s.b.reads
	}
	if s.c != nil {
		all |= s.c.reads
	}
	return all
}

// blockID is an index into graph.blocks. It is also the block's label.
type blockID = label

const noBlock blockID = -1

// block is a basic block.
type block struct {
	first, end int // its statements
	exit       exitKind
	value      *expression // the comparison, the index or the result, if the exit has one
	// The successors are in graph.targets. A branch has one for true and one for false.
	firstTarget, endTarget int
	loops                  int // around it

	reached, cold, hot bool
	uses, kills, live  variables // live at its start
}

type exitKind uint8

const (
	trapExit exitKind = iota
	jumpExit
	branchExit
	tableExit
	returnExit
	unwindExit
)

// graph is a function in basic blocks.
type graph struct {
	statements []statement
	blocks     []block
	targets    []blockID
	order      []blockID // as in the body, until a layout changes it
	entries    [entries]blockID
	types      []byte // of the variables
	locals     variable
}

func (g *graph) successors(b *block) []blockID { return g.targets[b.firstTarget:b.endTarget] }

func (g *graph) steps(b *block) []statement { return g.statements[b.first:b.end] }

// addBlock adds a block, but not to the order.
func (g *graph) addBlock(b block) blockID {
	g.blocks = append(g.blocks, b)
	return blockID(len(g.blocks) - 1)
}

// setTargets gives a block new edges.
func (g *graph) setTargets(id blockID, targets ...blockID) {
	g.blocks[id].firstTarget, g.blocks[id].endTarget = len(g.targets), len(g.targets)+len(targets)
	g.targets = append(g.targets, targets...)
}
