package target

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"muster/model"
	"muster/model/run"
	"muster/model/vault"
	"muster/model/words"
	"muster/registries/access"
	"muster/scenarios"
)

// This file removes what a run has written to a target. A journal names that data until it is gone, so that
// muster live --undo can remove it if the run could not.

// Data says where the clients of one run write. It holds no secret.
type Data struct {
	// URLs are the base URLs of the cluster's nodes.
	URLs []string `json:"target"`
	// Registry is the name of the cluster's driver. It is empty if the cluster speaks Nacos's protocols, through API.
	Registry string     `json:"registry,omitempty"`
	API      access.API `json:"api,omitempty"`
	// System is the absolute path of the system file whose adapter is that driver, if any.
	System string `json:"system,omitempty"`
	// Token is the run's random name; see NewToken.
	Token string `json:"token"`
	// LoginHash is the result of HashLogin for the run's login.
	LoginHash string `json:"login_hash,omitempty"`
	// Load is what the clients do, with the names that they use on the target.
	Load model.Load `json:"load"`
	// Folder is the absolute path of the run's folder.
	Folder run.Folder `json:"folder"`
	Began  time.Time  `json:"began"`
}

// Namespace returns the run's main namespace.
func (d Data) Namespace() string { return ScopeOf(d.Token).Namespace() }

// HashLogin identifies a login, so that it is not sent to a cluster that has another. It returns "" for none. Only
// with the user's key can it confirm a guess.
func (d Data) HashLogin(a access.Access) string {
	secrets := a.Password + a.Token
	if secrets == "" {
		return ""
	}
	return fmt.Sprintf("%.8x", vault.Sum("login "+d.Token+a.Username+secrets))
}

// Nodes returns the nodes as the workload's flag --nodes lists them.
func (d Data) Nodes() (nodes []string) {
	for i, url := range d.URLs {
		nodes = append(nodes, scenarios.NodeName(i+1)+"="+url)
	}
	return nodes
}

// WorkloadFlags returns the flags with which the workload speaks to the cluster.
func (d Data) WorkloadFlags() []string {
	switch {
	case d.API != "":
		return []string{"--api", string(d.API)}
	case d.Registry != "":
		return []string{"--registry", d.Registry}
	}
	return nil
}

// listsServices reports whether the clients can list and delete a namespace's services.
func (d Data) listsServices() bool { return d.Registry == "" && d.API.Administers() }

// Cleaner removes a run's data.
type Cleaner struct {
	// Workload is the path of the clients' program. Environment has its login.
	Workload    string
	Environment []string
	// Log is told what was removed, and what was not. An error would not do, because a run that ends early reports only
	// the first cause.
	Log io.Writer
}

// Remove reverts writes, and empties the run's namespaces. It fails unless a look at every node, over each protocol
// of the load, finds nothing of the run.
func (c Cleaner) Remove(ctx context.Context, d Data, writes *Writes) error {
	written, err := writes.toRevert(ScopeOf(d.Token))
	if err != nil {
		c.warn(d.Namespace(), err.Error())
	}
	err = errors.Join(err, c.empty(ctx, d, d.Namespace(), written))
	if also := d.Load.ServersAlsoIn; also != "" && d.listsServices() {
		err = errors.Join(err, c.empty(ctx, d, also, nil)) // only its empty service is left
	}
	return err
}

func (c Cleaner) warn(namespace, problem string) {
	fmt.Fprintf(c.Log, "muster: warning: the clean-up of the namespace %s is incomplete: %s\n",
		words.OneLine(namespace), words.OneLine(problem))
}

// empty reverts writes, and removes what one of the run's namespaces still lists.
func (c Cleaner) empty(ctx context.Context, d Data, namespace string, written []byte) error {
	output, err := c.runWorkload(ctx, d, namespace, written)
	if err != nil {
		problem, _ := loggedError(output, err)
		c.warn(namespace, problem)
		return fmt.Errorf("the namespace %s of the target is not known to be empty", namespace)
	}
	fmt.Fprintf(c.Log, "cleaned up the namespace %s\n", words.OneLine(namespace))
	return nil
}

// runWorkload runs the workload's clean-up, and returns its log.
func (c Cleaner) runWorkload(ctx context.Context, d Data, namespace string, written []byte) ([]byte, error) {
	arguments := []string{"--nodes", strings.Join(d.Nodes(), ","), "--clean", namespace, "--written"}
	arguments = append(arguments, d.WorkloadFlags()...)
	if also := d.Load.ServersAlsoIn; also != "" {
		arguments = append(arguments, "--also-in", also)
	}
	load, err := json.Marshal(d.Load)
	if err != nil {
		return nil, err
	}
	arguments = append(arguments, "--load", string(load))
	command := exec.CommandContext(ctx, c.Workload, arguments...)
	command.Env = c.Environment
	command.Stdin = bytes.NewReader(written)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not end the clean-up
	return command.CombinedOutput()
}
