package live

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/internal/runner/execution"
	"muster/model"
	"muster/model/applaunch"
	"muster/model/run"
)

// prepareApplications creates the processes of the providers and consumers, and returns their machines. It starts none.
// urls lists the nodes as NAME=URL.
func (s *Stage) prepareApplications(d execution.Deployment, nodes []run.Machine, urls []string) ([]run.Machine, error) {
	machines := d.ApplicationMachines()
	for i := range machines {
		m := &machines[i]
		m.Address = s.host.address(m.Name)
		if shared, is := s.host.(*loopback); is {
			m.Address = shared.another(i)
			if err := checkPortsFree(*m, d.Applications); err != nil {
				return nil, err
			}
		}
		var p *process
		var err error
		if d.CommandOf(*m) == "" {
			var arguments []string
			arguments, err = d.StandInArguments(*m, urls)
			p = s.newWorkload(d, m.Name, arguments)
		} else {
			p, err = s.newApplication(d, *m, applaunch.PlaceOf(*m, i, d.Applications.Service, nodes))
		}
		if err != nil {
			return nil, fmt.Errorf("live stage: %s: %w", m.Role, err)
		}
		p.isApplication, s.processes[m.Name] = true, p
		s.applications = append(s.applications, m.Name)
	}
	return machines, nil
}

// checkPortsFree returns an error unless a consumer on the loopback interface can take the ports that muster calls. A
// server that listens at all addresses of the host would get those calls.
func checkPortsFree(m run.Machine, a model.Applications) error {
	if m.Role != run.RoleConsumer {
		return nil
	}
	called := []string{a.ListURL(m.Address)}
	if a.Request != nil {
		called = append(called, "http://"+m.Address+a.Request.URL)
	}
	for _, text := range called {
		target, err := url.Parse(text)
		if text == "" || err != nil { // nothing can be sent to it
			continue
		}
		port := cmp.Or(target.Port(), "80")
		listener, err := net.Listen("tcp", net.JoinHostPort(m.Address, port))
		if err != nil {
			return fmt.Errorf("port %s is not free for %s, so muster's requests could reach another program; stop "+
				"that program, or give the consumer another port: %w", port, m.Name, err)
		}
		listener.Close()
	}
	return nil
}

// newApplication returns the process of a team's own command. A Go package runs in a folder of its own, as it does on a
// simulated machine. Any other command sees the folder in which its relative paths begin.
func (s *Stage) newApplication(d execution.Deployment, m run.Machine, place applaunch.Place) (*process, error) {
	command, err := applaunch.Parse(d.CommandOf(m))
	if err != nil {
		return nil, err
	}
	place.Data = s.dataFolder(m.Name)
	if err := os.MkdirAll(place.Data, 0o777); err != nil {
		return nil, err
	}
	folder := d.Applications.Folder
	if built, isPackage := s.options.Applications[command.Package(folder)]; isPackage {
		command.Program = built
		folder, err = command.Install(folder, place.Data, place)
	} else {
		folder, err = command.Overlay(folder, place.Data+".folder", place)
	}
	if err != nil {
		return nil, err
	}
	command = command.At(place)
	p := s.newProcess(m.Name, append([]string{command.Program}, command.Arguments...),
		environmentOf(command, place.Data)...)
	p.folder = folder
	return p, nil
}

// environmentOf returns the variables that a command gets besides muster's own. Libraries keep their caches in the home
// folder, so each application gets its own, unless the command sets HOME.
func environmentOf(command applaunch.Command, home string) []string {
	variables := []string{"PYTHONUNBUFFERED=1"} // Python would keep a consumer's list in a buffer
	if !slices.ContainsFunc(command.Environment, func(v string) bool { return strings.HasPrefix(v, "HOME=") }) {
		installed := cmp.Or(os.Getenv("PYTHONUSERBASE"), filepath.Join(os.Getenv("HOME"), ".local"))
		javaOptions := strings.TrimSpace(fmt.Sprintf("%s '-Duser.home=%s'", os.Getenv("JAVA_TOOL_OPTIONS"), home))
		variables = append(variables, "HOME="+home, "PYTHONUSERBASE="+installed, "JAVA_TOOL_OPTIONS="+javaOptions)
	}
	return append(variables, command.Environment...)
}

// isNode reports whether a machine runs neither muster's clients nor an application.
func (s *Stage) isNode(name string) bool {
	return !slices.Contains(s.workloads, name) && !slices.Contains(s.applications, name)
}

// hindersNodes reports whether a fault in force may keep the nodes from serving. A dead application does not.
func (s *Stage) hindersNodes(fault execution.Injection) bool {
	isOther := func(name string) bool { return !slices.Contains(s.applications, name) }
	return !fault.Kind.Stops() || len(fault.Machines) == 0 || slices.ContainsFunc(fault.Machines, isOther)
}
