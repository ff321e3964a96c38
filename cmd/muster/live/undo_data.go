package live

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/operated"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/run"
	"muster/registries/access"
)

// offerData lists the data that earlier runs have left in clusters, and applies the choice. It returns the number of
// these runs.
func (o UndoOffer) offerData(ctx context.Context, answers *bufio.Scanner) (found int, _ error) {
	entries, unreadable := target.AbandonedEntries()
	failed := []error{o.unlessUnasked(unreadable)}
	for _, e := range entries {
		hosts := operated.Hosts(e.URLs)
		fmt.Fprintf(o.Output, "The run of %s on %s did not remove its instances from the namespace %s.\n",
			e.Began.Format(time.DateTime), strings.Join(hosts, ","), e.Namespace())
		switch o.choose(ctx, hosts, "Remove them now? [y]es, [n]ot now, [d]iscard this note: ", answers) {
		case UndoDiscard:
			fmt.Fprintln(o.Output, "Discarded; the instances stay.")
			failed = append(failed, e.Forget())
		case UndoRun:
			if err := o.remove(ctx, e.Data); err != nil {
				e.Keep()
				failed = append(failed, fmt.Errorf("the instances in the namespace %s are left: %w\n"+
					"repeat the command with the run's login once the cluster works, or use --undo discard",
					e.Namespace(), err))
				continue
			}
			failed = append(failed, e.Forget())
		default:
			fmt.Fprintln(o.Output, "muster live --undo run removes them, and muster live --undo discard leaves them.")
			e.Keep()
		}
	}
	return len(entries), errors.Join(failed...)
}

// remove removes a run's data from its cluster.
func (o UndoOffer) remove(ctx context.Context, d target.Data) error {
	open.RemoveLeftovers(o.Output) // the run's clients must write no more, even if the cluster does not answer
	addresses := strings.Join(d.URLs, ",")
	cluster, err := target.Parse(d.Registry, addresses, o.Login)
	if err != nil {
		return err
	}
	if login := d.HashLogin(cluster.Access); login != "" && login != d.LoginHash && len(o.Target) == 0 {
		return fmt.Errorf("the run may have had another login; to send this one to its cluster, add --target %s",
			addresses)
	}
	spec := source.Spec{Live: true, Registry: d.Registry, Login: o.Login}
	if d.System != "" {
		spec.System = d.System
		spec.Registry = ""
	}
	if d.Load.UsesGRPC() {
		fmt.Fprintln(o.Output, target.DescribeGRPC(d.URLs))
		spec.Protocol = string(model.GRPC) // through these ports, only what they list of the run is removed
	}
	spec, err = operated.WithTarget(ctx, spec, addresses)
	if err != nil {
		return err
	}
	built, err := open.New(ctx, spec, o.Output)
	if err != nil {
		return err
	}
	login := []string{run.EnvUsername + "=" + o.Login.Name, run.EnvPassword + "=" + o.Login.Password}
	cleaner := target.Cleaner{
		Workload: built.Workload, Log: o.Output,
		Environment: slices.Concat(access.Without(os.Environ()), login, spec.Access.Environment()),
	}
	return cleaner.Remove(ctx, d, d.Recorded())
}
