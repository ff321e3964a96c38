package machine

import (
	"cmp"
	"fmt"
	"path"
	"slices"
)

// traits is what a process has set with prctl. It can read them back, but they have no effect on a lone process without
// privileges.
type traits struct {
	deathSignal, dumpable, keepCapabilities, subreaper, noNewPrivileges uint64

	name string
}

// The operations of prctl.
const (
	setDeathSignal, getDeathSignal           = 1, 2
	getDumpable, setDumpable                 = 3, 4
	getKeepCapabilities, setKeepCapabilities = 7, 8
	setName, getName                         = 15, 16
	setSubreaper, getSubreaper               = 36, 37
	setNoNewPrivileges, getNoNewPrivileges   = 38, 39
)

func definePrivilegeCalls(t linuxTable) {
	t["prctl"] = func(p *Process, r *request) (int64, errno) {
		operation := r.int(0)
		if result, err := p.changeTrait(operation, r.at(1)); err != enosys {
			return result, err
		}
		return p.unimplemented(r, fmt.Sprint("prctl ", operation), einval)
	}
	// The program has no capabilities, and can gain none.
	t["capget"] = func(p *Process, r *request) (int64, errno) {
		sets, err := p.capabilitySets(r)
		if r.at(0) != 0 && r.at(1) == 0 { // it only asks for the version
			return 0, ok
		}
		clear(sets)
		return 0, err
	}
	t["capset"] = func(p *Process, r *request) (int64, errno) {
		sets, err := p.capabilitySets(r)
		if err == esrch || slices.ContainsFunc(sets, func(b byte) bool { return b != 0 }) {
			return 0, eperm
		}
		return 0, err
	}
}

// changeTrait carries out an operation of prctl. It returns ENOSYS for an unknown one.
func (p *Process) changeTrait(operation int32, argument uint64) (int64, errno) {
	const nameSize = 16
	set := func(trait *uint64, minimum, maximum uint64) (int64, errno) {
		if argument < minimum || argument > maximum {
			return 0, einval
		}
		*trait = argument
		return 0, ok
	}
	switch t := &p.self.traits; operation {
	case setDeathSignal:
		return set(&t.deathSignal, 0, 64)
	case setDumpable:
		return set(&t.dumpable, 0, 1)
	case setKeepCapabilities:
		return set(&t.keepCapabilities, 0, 1)
	case setNoNewPrivileges:
		return set(&t.noNewPrivileges, 1, 1)
	case setSubreaper:
		t.subreaper = min(argument, 1)
	case setName:
		name, err := p.text(argument)
		t.name = name
		return 0, err
	case getDumpable:
		return int64(t.dumpable), ok
	case getKeepCapabilities:
		return int64(t.keepCapabilities), ok
	case getNoNewPrivileges:
		return int64(t.noNewPrivileges), ok
	case getDeathSignal:
		p.putUint32(argument, uint32(t.deathSignal))
	case getSubreaper:
		p.putUint32(argument, uint32(t.subreaper))
	case getName:
		clear(p.bytes(argument, nameSize))
		copy(p.bytes(argument, nameSize-1), cmp.Or(t.name, path.Base(p.executable())))
	default:
		return 0, enosys
	}
	return 0, ok
}

// capabilitySets checks the header of capget or capset, and returns the call's sets in the program's memory.
func (p *Process) capabilitySets(r *request) ([]byte, errno) {
	const version1, version2, version3 = 0x19980330, 0x20071026, 0x20080522
	if r.at(0) == 0 {
		return nil, efault
	}
	switch version := p.uint32(r.at(0)); {
	case version != version1 && version != version2 && version != version3:
		p.putUint32(r.at(0), version3)
		return nil, einval
	case !p.self.is(int32(p.uint32(r.at(0) + 4))):
		return nil, esrch
	case r.at(1) == 0:
		return nil, efault
	case version == version1:
		return p.bytes(r.at(1), 12), ok
	}
	return p.bytes(r.at(1), 24), ok
}
