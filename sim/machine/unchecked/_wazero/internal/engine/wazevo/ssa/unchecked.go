//go:build unchecked

package ssa

// placing says whether blocks that hardly ever run are placed after all others.
//
//graft:embed builder
type placing struct{ coldLast bool }

// SetColdLast sets whether blocks that hardly ever run are placed after all others.
func SetColdLast(b Builder, coldLast bool) { b.(*builder).coldLast = coldLast }

// ColdLast returns what SetColdLast has set.
func ColdLast(b Builder) bool { return b.(*builder).coldLast }

// warmth says whether a block hardly ever runs (findColdBlocks).
//
//graft:embed basicBlock
type warmth struct{ cold bool }

// Cold reports whether a block hardly ever runs.
func Cold(b BasicBlock) bool { return b.(*basicBlock).cold }

//graft:keep resetWarmBlock
func resetBasicBlock(bb *basicBlock) {
	resetWarmBlock(bb)
	bb.cold = false
}

// passLayoutBlocks inverts branches to suit the final block order, and then lays the blocks out.
//
//graft:keep layOutBlocks
func passLayoutBlocks(b *builder) {
	findColdBlocks(b)
	order := placed(b.reversePostOrderedBasicBlocks)
	for i, blk := range order[:len(order)-1] {
		invertBranches(b, blk, order[i+1])
	}
	layOutBlocks(b)
}

// maybeInvertBranches has nothing left to do: passLayoutBlocks did it.
//
//graft:keep invertBranches
func maybeInvertBranches(*builder, *basicBlock, *basicBlock) bool { return false }

//graft:keep splitEdge
func (b *builder) splitCriticalEdge(pred, succ *basicBlock, edge *basicBlockPredecessorInfo) *basicBlock {
	trampoline := b.splitEdge(pred, succ, edge)
	trampoline.cold = pred.cold || succ.cold
	// Keep a preceding comparison fused with the branch.
	trampoline.preds[0].branch.gid = trampoline.rootInstr.gid
	return trampoline
}

// markFallthroughJumps marks fallthroughs according to the final block order.
//
//graft:keep markFallthroughsInOrder
func (b *builder) markFallthroughJumps() {
	order := b.reversePostOrderedBasicBlocks
	b.reversePostOrderedBasicBlocks = placed(order)
	b.markFallthroughsInOrder()
	b.reversePostOrderedBasicBlocks = order
}

// findColdBlocks marks the blocks that rarely run. They are placed last, which keeps the hot code together. A block is
// cold if:
//
//   - it traps;
//   - it returns a non-zero constant, which is how a Go function unwinds when its goroutine blocks;
//   - it has a jump table, which is how a Go function resumes;
//   - it leads only to cold blocks, or is reached only from cold blocks.
func findColdBlocks(b *builder) {
	if !b.coldLast {
		return
	}
	blocks := b.reversePostOrderedBasicBlocks
	for _, blk := range blocks[1:] {
		blk.cold = blk.Valid() && b.endsCold(blk.currentInstr)
	}
	for changed := true; changed; {
		changed = false
		for i := len(blocks) - 1; i > 0; i-- {
			if blk := blocks[i]; blk.Valid() && !blk.cold && (blk.leadsToColdOnly() || blk.comesFromColdOnly()) {
				blk.cold, changed = true, true
			}
		}
	}
}

// endsCold reports whether a block's last instruction makes it cold.
func (b *builder) endsCold(tail *Instruction) bool {
	switch tail.opcode {
	case OpcodeExitWithCode, OpcodeBrTable:
		return true
	case OpcodeReturn:
	case OpcodeJump:
		if !b.basicBlock(BasicBlockID(tail.rValue)).ReturnBlock() {
			return false
		}
	default:
		return false
	}
	results := tail.vs.View()
	if len(results) != 1 {
		return false
	}
	by := b.InstructionOfValue(results[0])
	return by != nil && by.opcode == OpcodeIconst && by.ConstantVal() != 0
}

func (bb *basicBlock) leadsToColdOnly() bool {
	for _, succ := range bb.success {
		if !succ.cold {
			return false
		}
	}
	return len(bb.success) > 0
}

// comesFromColdOnly reports whether all predecessors are cold, ignoring the back edges of loops.
func (bb *basicBlock) comesFromColdOnly() bool {
	for i := range bb.preds {
		if pred := bb.preds[i].blk; pred.Valid() && !pred.cold && pred.reversePostOrder < bb.reversePostOrder {
			return false
		}
	}
	return true
}

// placed returns the valid blocks in the order in which they are placed, given all of them in reverse postorder.
func placed(blocks []*basicBlock) []*basicBlock {
	order := make([]*basicBlock, 0, len(blocks))
	for _, cold := range []bool{false, true} {
		for _, blk := range blocks {
			if blk.Valid() && blk.cold == cold {
				order = append(order, blk)
			}
		}
	}
	return order
}
