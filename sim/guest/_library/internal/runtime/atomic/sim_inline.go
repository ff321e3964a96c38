//go:build wasip1

package atomic

// These are inlined, where each was a call that cost ten times what it does. There is one thread and no preemption, so nobody can come in
// between. Casp1 is left alone: it has a write barrier, and callers that must not have one.
//
//graft:inline Load Loadp LoadAcq LoadAcq64 LoadAcquintptr Load8 Load64 Xadd Xadd64 Xadduintptr Xchg Xchg64 Xchgint32
//graft:inline Xchgint64 Xchguintptr And8 Or8 And Or Cas64 Store StoreRel StoreRel64 StoreReluintptr Store8 Store64
//graft:inline Casint32 Casint64 Cas Casuintptr CasRel Storeint32 Storeint64 Storeuintptr Loaduintptr Loaduint
//graft:inline Loadint32 Loadint64 Xaddint32 Xaddint64
