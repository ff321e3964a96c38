//go:build wasip1

package atomic

// These functions are inlined, because a call costs ten times as much as the operation. That is safe with one thread
// and no preemption. Casp1 is not inlined: it has a write barrier, which some of its callers must not have.
//
//graft:inline Load Loadp LoadAcq LoadAcq64 LoadAcquintptr Load8 Load64 Xadd Xadd64 Xadduintptr Xchg Xchg64 Xchgint32
//graft:inline Xchgint64 Xchguintptr And8 Or8 And Or Cas64 Store StoreRel StoreRel64 StoreReluintptr Store8 Store64
//graft:inline Casint32 Casint64 Cas Casuintptr CasRel Storeint32 Storeint64 Storeuintptr Loaduintptr Loaduint
//graft:inline Loadint32 Loadint64 Xaddint32 Xaddint64
