//go:build wasip1

package runtime

import _ "unsafe" // for go:linkname

// machine_printing reports whether the simulator wants the values at this machine's printed lines now.
//
//go:wasmimport schedule printing
func machine_printing() bool

//go:wasmimport schedule print
//go:noescape
func machine_print(site, values string)

// isPrinting reports whether the goroutine is evaluating a print (fmt/sim_print.go). It then has no preemption points,
// and its draws are not counted, so the run stays the same. Guests have no race detector, which leaves the field free.
func (gp *g) isPrinting() bool { return gp.raceignore != 0 }

//go:linkname machineBeginPrint fmt.machineBeginPrint
func machineBeginPrint() bool {
	gp := getg()
	if gp.isPrinting() || !machine_printing() {
		return false
	}
	gp.raceignore = 1
	return true
}

//go:linkname machineEndPrint fmt.machineEndPrint
func machineEndPrint(site, values string) {
	machine_print(site, values)
	getg().raceignore = 0
}
