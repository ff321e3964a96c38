package run

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/internal/runner/programs"
	"muster/sim"
)

// machine is a machine to boot.
type machine struct {
	name      string
	pack      string
	arguments []string
	files     []file
}

// boot adds the machine to a world, with its files.
func (m machine) boot(world *sim.World, program sim.Program) error {
	booted, err := world.Boot(m.name, program, m.arguments...)
	if err != nil {
		return err
	}
	for _, f := range m.files {
		if err := booted.WriteFile(f.path, f.content); err != nil {
			return fmt.Errorf("--file: %w", err)
		}
	}
	return nil
}

// plan returns the machines to boot, in the order of their numbers.
func (s Simulation) plan() ([]machine, error) {
	var machines []machine
	taken := map[string]bool{}
	for i := range s.Machines {
		name := fmt.Sprintf("n%d", i+1)
		taken[name] = true
		machines = append(machines, machine{name: name, pack: s.Package, arguments: s.Arguments})
	}
	for _, text := range s.With {
		words := strings.Fields(text)
		if len(words) == 0 {
			return nil, errors.New("--with is empty; give a package and its arguments, such as './client -n 3'")
		}
		name := hostName(words[0])
		for base, i := name, 2; taken[name]; i++ {
			name = fmt.Sprintf("%s-%d", base, i)
		}
		taken[name] = true
		machines = append(machines, machine{name: name, pack: words[0], arguments: words[1:]})
	}
	for i := range machines {
		var err error
		if machines[i].arguments, err = expand(machines[i].arguments, i+1, len(machines)); err != nil {
			return nil, err
		}
	}
	for _, flag := range s.Files {
		if err := addFiles(flag, machines); err != nil {
			return nil, fmt.Errorf("--file %q: %w", flag, err)
		}
	}
	return machines, nil
}

// hostName derives a host name from a package path.
func hostName(pack string) string {
	name := strings.Trim(strings.Map(func(c rune) rune {
		if '0' <= c && c <= '9' || 'a' <= c && c <= 'z' {
			return c
		}
		return '-'
	}, strings.ToLower(programs.Name(pack))), "-")
	if name == "" {
		return "other"
	}
	return name
}

// placeholder matches what expand replaces.
var placeholder = regexp.MustCompile(`\{(n|ip|ip:\d+)\}`)

// expand replaces {n}, {ip} and {ip:N} in texts, for the machine with the given number.
func expand(texts []string, number, machines int) ([]string, error) {
	expanded := slices.Clone(texts)
	for i, text := range expanded {
		text = strings.ReplaceAll(text, "{n}", strconv.Itoa(number))
		text = strings.ReplaceAll(text, "{ip}", addressOf(number).String())
		for {
			before, after, found := strings.Cut(text, "{ip:")
			if !found {
				break
			}
			digits, rest, closed := strings.Cut(after, "}")
			other, err := strconv.Atoi(digits)
			if !closed || err != nil || other < 1 || other > machines {
				return nil, fmt.Errorf("the N of {ip:N} must be a machine number from 1 to %d; got %q", machines,
					texts[i])
			}
			text = before + addressOf(other).String() + rest
		}
		expanded[i] = text
	}
	return expanded, nil
}

// addressOf returns the address that a world assigns to a machine. Numbers start at 1.
func addressOf(number int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, 0, byte(number >> 8), byte(number)})
}
