package machine

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero/sys"

	"muster/sim/clock"
	"muster/sim/disk"
	"muster/sim/network"
	"muster/sim/queue"
	"muster/sim/random"
	"muster/sim/trace"
)

// bareProcess returns a process without a program, whose system calls can be called.
func bareProcess(t *testing.T) *Process {
	streams := random.New(1)
	n := network.New(streams)
	address := netip.MustParseAddr("10.0.0.1")
	require.NoError(t, n.AddHost(1, address))
	c, stream, recorder := clock.New(0), streams.Stream("machine"), trace.NewRecorder(nil)
	return &Process{
		kernel: Kernel{
			Queue: &queue.Queue{}, Network: n, Disk: disk.New(disk.Options{Capacity: 1 << 20}), Clock: &c,
			Random: &stream, Trace: &recorder,
			Name: "n1", Host: 1, Address: address, Print: func(int, []byte) {},
		},
		memory: &linearMemory{data: make([]byte, pageSize)},
		tables: tables{
			table: standardTable(), sockets: map[network.Socket]int32{}, arguments: []string{"program"},
			self: newSelf(0),
		},
	}
}

// try calls a function. It returns what ended the program, if anything did.
func try(p *Process, f function, stack []uint64) (ended error) {
	defer func() {
		if r := recover(); r != nil {
			var outside fault
			var exit *sys.ExitError
			err, _ := r.(error)
			if !errors.As(err, &outside) && !errors.As(err, &exit) {
				panic(fmt.Sprintf("%s %d: %v", f.name, stack, r))
			}
			ended = err
		}
	}()
	f.call(p, stack)
	return nil
}

// TestNoProgramBreaksTheSimulator makes random system calls with random arguments. Those that make no sense meet an
// error or end the program; none may end us.
func TestNoProgramBreaksTheSimulator(t *testing.T) {
	all := functions()
	for seed := range uint64(40) {
		choices := rand.New(rand.NewPCG(seed, 0))
		p := bareProcess(t)
		for i := range p.memory.data[:4096] {
			if choices.IntN(4) == 0 { // vectors and names that now and then mean something
				p.memory.data[i] = byte(choices.Uint32())
			}
		}
		copy(p.memory.data[100:], "/a/../b/../../c")
		ended := 0
		for range 3000 {
			f := all[choices.IntN(len(all))]
			stack := make([]uint64, 10)
			for i := range stack {
				switch choices.IntN(6) {
				case 0:
					stack[i] = choices.Uint64()
				case 1:
					stack[i] = uint64(100 + choices.IntN(20))
				case 2:
					stack[i] = pageSize - uint64(choices.IntN(30))
				default:
					stack[i] = uint64(choices.IntN(12))
				}
			}
			if try(p, f, stack) != nil {
				ended++
			}
			p.kernel.Network.TakeReady()
			p.kernel.Network.TakeNotes()
			for e, more := p.kernel.Queue.Peek(); more && choices.IntN(3) == 0; e, more = p.kernel.Queue.Peek() {
				p.kernel.Queue.Pop()
				p.kernel.Network.Handle(p.kernel.Queue, e)
			}
		}
		require.Positive(t, ended)
		require.Less(t, ended, 2500, "most calls say what is wrong with them")
	}
}

// Programs of early releases import such calls. They must not run, because their machines behaved differently.
func TestAProgramWithAnUnknownCallIsRefused(t *testing.T) {
	engine, err := NewEngine(t.TempDir())
	require.NoError(t, err)
	module := "\x00asm\x01\x00\x00\x00" +
		"\x01\x04\x01\x60\x00\x00" + // a type: func()
		"\x02\x10\x01\x08schedule\x03hit\x00\x00" // an import of that type
	_, err = engine.Load(t.Context(), []byte(module))
	require.ErrorIs(t, err, ErrUnknownCall)
	require.ErrorContains(t, err, "schedule.hit")
}
