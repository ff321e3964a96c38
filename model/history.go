package model

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/model/kv"
	"muster/model/text"
)

// HistoryFormat is the version of the history file that this code writes. Older versions stay readable.
const HistoryFormat = 1

// Phase is the step of an operation that a record describes.
type Phase string

// An operation is invoked once and then completes at most once. One that never completes, because its client died or
// the run ended, counts as unknown.
const (
	// Invoke means that the client is about to send the request.
	Invoke Phase = "invoke"
	// OK means that the operation succeeded.
	OK Phase = "ok"
	// Fail means that the operation certainly had no effect: the registry rejected it outright, or it was never sent.
	Fail Phase = "fail"
	// Unknown means that the operation may have taken effect, may do so later, or may never do so. A write that times
	// out or gets a 5xx is unknown: a real Nacos cluster applied writes up to 112 s after it had answered 500.
	Unknown Phase = "unknown"
	// Event marks a record that describes the client itself, not an operation (see ClientSilent).
	Event Phase = "event"
)

// Call names what a client asks for.
type Call string

// The operations of a workload, and the events of its clients.
const (
	// Register adds or replaces an instance (POST /nacos/v1/ns/instance, InstanceRequest, PersistentInstanceRequest).
	Register Call = "register"
	// Deregister removes an instance (DELETE /nacos/v1/ns/instance, or the same requests as above).
	Deregister Call = "deregister"
	// Update writes operator metadata over an instance (PUT /nacos/v1/ns/instance).
	Update Call = "update"
	// Heartbeat keeps an ephemeral instance alive (PUT /nacos/v1/ns/instance/beat). It is what Nacos calls a light
	// beat: it registers nothing, and fails for an unknown instance. Over gRPC it is a HealthCheckRequest on the
	// connection that registered the instance.
	Heartbeat Call = "beat"
	// Query lists a service (GET /nacos/v1/ns/instance/list, ServiceQueryRequest), at whichever node the client
	// prefers.
	Query Call = "query"
	// Observe lists a service at one fixed node, so that a checker can follow that node's view. It does not count
	// towards unavailability or linearizability.
	Observe Call = "observe"
	// ProbeWrite registers a persistent instance of FailoverService. It is measured, but no property judges it.
	ProbeWrite Call = "probe-write"

	// ClientSilent (phase Event): from now on the client sends nothing, as if its process had died: no heartbeats, no
	// deregister.
	ClientSilent Call = "silent"
	// ClientResumed (phase Event): the client resumes its heartbeats and operations.
	ClientResumed Call = "resumed"
	// ClientStopped (phase Event): the client finished normally. Its instances stay registered unless it is one of
	// Load.Leaving.
	ClientStopped Call = "stopped"
	// Pushed (phase Event): a subscriber received the Instances of a Service from a Node. They remain its view until
	// the next push.
	Pushed Call = "pushed"
	// ClientUnserved (phase Event): a background task of the client failed with Error. The task is connecting to a Node
	// over gRPC, polling a subscribed Service over HTTP, or subscribing to it again with credentials that the node
	// refuses. Status is set if the node has refused the request.
	ClientUnserved Call = "unserved"
	// ServerListens (phase Event): a server starts listening at the address of its persistent Instance. ServerGone: it
	// stops.
	ServerListens Call = "listens"
	ServerGone    Call = "gone"
)

// The operations and events of the clients of a Variety.
const (
	// Select lists the instances of a service that match a Filter.
	Select Call = "select"
	// CreateService creates an empty service with Settings, UpdateService replaces them, and DeleteService removes an
	// empty service (POST, PUT and DELETE /nacos/v1/ns/service).
	CreateService Call = "create-service"
	UpdateService Call = "update-service"
	DeleteService Call = "delete-service"
	// DescribeService reads the Settings of a service (GET /nacos/v1/ns/service).
	DescribeService Call = "describe-service"
	// ListServices reads the Names in the scope of a Service (GET /nacos/v1/ns/service/list, ServiceListRequest).
	ListServices Call = "list-services"

	// Subscribed (phase Event): a client subscribes to a Service with a Filter, until Unsubscribed. A subscriber
	// that stays for the whole run and has no filter records neither. Node is set if the client has a connection.
	Subscribed   Call = "subscribed"
	Unsubscribed Call = "unsubscribed"
)

// The operations on namespaces (POST, DELETE and GET /nacos/v1/console/namespaces).
const (
	// CreateNamespace and DeleteNamespace write the namespace of a Service.
	CreateNamespace Call = "create-namespace"
	DeleteNamespace Call = "delete-namespace"
	// ListNamespaces reads the Names of the namespaces that were created.
	ListNamespaces Call = "list-namespaces"
)

// The parts that a partial Update may leave out. They are named like the parameters.
const (
	KeepsWeight   = "weight"
	KeepsEnabled  = "enabled"
	KeepsMetadata = "metadata"
)

// The operations of a cluster's administrators.
const (
	// TransferLeader hands Raft's leadership to the node in Names, TakeSnapshot makes that node take a snapshot, and
	// ConfirmMembers waits until the nodes in Names are the voters (POST /nacos/v1/core/ops/raft).
	TransferLeader Call = "transfer-leader"
	TakeSnapshot   Call = "take-snapshot"
	ConfirmMembers Call = "confirm-members"
	// SetSwitch sets a switch of the cluster, and ReadSwitch reads it (PUT and GET /nacos/v1/ns/operator/switches).
	// The Metadata of Settings hold its name and value.
	SetSwitch  Call = "set-switch"
	ReadSwitch Call = "read-switch"
	// SetProbe sets the kind of health check of a Service (PUT /nacos/v1/ns/cluster). SetHealth reports the health of
	// an Instance that is not checked (PUT /nacos/v1/ns/health/instance).
	SetProbe  Call = "set-probe"
	SetHealth Call = "set-health"
)

// Send is a request that a script gives in full. Names holds Action.Request, and then Action.Body if there is one. The
// checkers of lists know its effect only if it amounts to an Update, a CreateService or an UpdateService.
const Send Call = "send"

const operatorPrefix = "operator-of-"

// OperatorOf returns the name of the client that performs a plan's operations on another client's instances. It always
// uses HTTP.
func OperatorOf(client string) string { return operatorPrefix + client }

// IsOperator reports whether a client's name is one of OperatorOf.
func IsOperator(client string) bool { return strings.HasPrefix(client, operatorPrefix) }

// The operations on key-value stores and streams. Their arguments and results are in Record.Data.
const (
	// Put writes a key. Swap writes it only if it is at the expected revision. Delete removes it.
	Put    Call = "put"
	Swap   Call = "swap"
	Delete Call = "delete"
	// Get reads a key. Range reads all keys of a store in one answer.
	Get   Call = "get"
	Range Call = "range"
	// Publish appends a message to a stream, and is answered once the stream has it. Consume reads a stream from its
	// first message to the last that it holds.
	Publish Call = "publish"
	Consume Call = "consume"
	// Watch subscribes to changes from a revision on. Watched (phase Event) delivers Entries. Without entries it is a
	// progress notification: everything up to Revision has been delivered.
	Watch   Call = "watch"
	Watched Call = "watched"
	// Compact lets the store forget the changes before a revision.
	Compact Call = "compact"
	// Grant takes a lease for a TTL and writes Entries attached to it, in one revision. Renew extends the lease.
	Grant Call = "grant"
	Renew Call = "renew"
	// Inspect reads all keys from one given Node's own replica, which may be behind.
	Inspect Call = "inspect"
)

// ClosedConnection is the Error of a Deregister that stands for a client closing its connection. Such an operation gets
// no response. Checkers match the text, so it must not change.
const ClosedConnection = "the client closed its connection"

// ReadMode is the guarantee that a query asks for.
type ReadMode string

const (
	// ReadLocal is what Nacos does: the node answers from its own memory, which may be stale.
	ReadLocal ReadMode = "local"
	// ReadLinearizable asks the leader, which proves that it still leads, and waits until what it had committed is
	// applied.
	ReadLinearizable ReadMode = "linearizable"
	// ReadLeader is Consul's default: the leader answers without that proof, so the list may be stale for a moment
	// around an election.
	ReadLeader ReadMode = "leader"
)

// Header is the first line of a history.
type Header struct {
	Format   int    `json:"format"`
	Scenario string `json:"scenario"`
	Seed     uint64 `json:"seed"`
	// Stage is "simulated" or "live".
	Stage string `json:"stage"`
	// Profile is "nacos1" or "nacos2".
	Profile string `json:"profile"`
	// Nodes are the names of the registry nodes, in order.
	Nodes []string `json:"nodes"`
	// End is the true time at which the run ended; 0 in a history that was cut short.
	End time.Duration `json:"end_ns,omitempty"`
}

// Record is one line of a history after the header. Fields that do not apply are left out.
type Record struct {
	// T is true time since the start of the run, regardless of any machine's clock. The stage sets it, not the client.
	T      time.Duration `json:"t,omitempty"`
	Client string        `json:"client"`
	// Op pairs an invocation with its completion. It is unique within a client and increases. A client's operations do
	// not overlap, except for gRPC redos after a lost connection, the writes of a scripted client, and ProbeWrite.
	Op int64 `json:"op,omitempty"`
	// Repeats is the Op of the first attempt, if this invocation retries a write with an unknown outcome. It only
	// informs the reader. A registry cannot relate the attempts and may apply the first long after it acknowledged the
	// last. So each attempt is a separate write, and an unknown one stays unknown.
	Repeats int64 `json:"repeats,omitempty"`
	Phase   Phase `json:"phase"`
	Call    Call  `json:"call"`
	// Node is the name of the node that was asked.
	Node    string  `json:"node,omitempty"`
	Service Service `json:"service,omitzero"`
	// Ephemeral marks an operation on ephemeral instances.
	Ephemeral bool `json:"ephemeral,omitempty"`
	// Instance is the argument of Register, Deregister, Update and Heartbeat; present at Invoke.
	Instance *Instance `json:"instance,omitempty"`
	// Read is the mode of a Query; present at Invoke.
	Read ReadMode `json:"read,omitempty"`
	// Instances is what a Query, Observe or Select listed, or what was Pushed. An empty list is written as [].
	Instances []Instance `json:"instances,omitzero"`
	// Skipped are the entries of that answer which the client left out of Instances: unhealthy ones, and older entries
	// of a listed instance. Figures count them, but no property judges them.
	Skipped []Instance `json:"skipped,omitempty"`
	// Unchanged are the other services that the node listed, when it answered an Observe, as it had in its last answer
	// to this client. Each stands for a poll with that answer. Only the histories of earlier releases have them.
	Unchanged []Service `json:"unchanged,omitempty"`
	// Filter is the argument of Select, present at Invoke, and of Subscribed.
	Filter Filter `json:"filter,omitzero"`
	// Settings is the argument of CreateService and UpdateService, and the result of DescribeService.
	Settings *ServiceSettings `json:"settings,omitempty"`
	// Names is the result of ListServices and ListNamespaces, sorted. In an Update it names the parts of the operator's
	// values that stay as they are: KeepsWeight, KeepsEnabled and KeepsMetadata. Instance then holds what the client
	// believes them to be.
	Names []string `json:"names,omitempty"`
	// Data holds the arguments or results of an operation on a key-value store or stream. In the result of a
	// Register, its TTL is the lease that the server has granted, if the client knows that.
	Data *kv.Data `json:"data,omitempty"`
	// Status is the HTTP status of the answer, or the error code of one over gRPC (200 for a success); 0 if none came.
	Status int `json:"status,omitempty"`
	// Error is the reason for Fail or Unknown.
	Error string `json:"error,omitempty"`
	// Malformed is set if a complete answer reported a success, but did not have the form that the API defines.
	Malformed bool `json:"malformed,omitempty"`
	// NotRegistered is set if a Heartbeat failed because its instance is unknown. A driver may not have had to ask.
	NotRegistered bool `json:"not_registered,omitempty"`
	// Canceled is set if the client stopped waiting before its timeout, as it does when the run ends.
	Canceled bool `json:"canceled,omitempty"`
	// Body is the content of a successful answer to Send, over gRPC or from a route below /ns/, up to 64 KiB.
	Body string `json:"body,omitempty"`
	// Took is the duration of a request to a consumer; see Requested.
	Took time.Duration `json:"took_ns,omitempty"`
	// Entries add the ports to the Names of NodeListed and ConsumerListed. Go tests record none.
	Entries []Entry `json:"entries,omitempty"`
}

// History is what the clients of one run did and saw, in the order of true time.
type History struct {
	Header  Header
	Records []Record
}

// Operation is an invocation joined with its completion.
type Operation struct {
	// Invoked is the Invoke record.
	Invoked Record
	// Completed is the OK, Fail or Unknown record. If the history has none, it is Unknown at the end of the history.
	Completed Record
}

// Operations joins invocations with completions, in the order of invocation. Events are left out. If a client reuses
// the number of an open operation, that operation ends there as Unknown.
func (h History) Operations() []Operation {
	type id struct {
		client string
		op     int64
	}
	invoked := 0
	for i := range h.Records {
		if h.Records[i].Phase == Invoke {
			invoked++
		}
	}
	operations := make([]Operation, 0, invoked)
	open := map[id]int{}
	end := h.Header.End
	for i := range h.Records {
		r := &h.Records[i]
		end = max(end, r.T)
		switch r.Phase {
		case Invoke:
			if at, again := open[id{r.Client, r.Op}]; again { // the next completion would be ambiguous
				operations[at].Completed = unanswered(operations[at].Invoked, r.T, "the client reused the operation "+
					"number")
			}
			open[id{r.Client, r.Op}] = len(operations)
			operations = append(operations, Operation{Invoked: *r})
		case OK, Fail, Unknown:
			if at, ok := open[id{r.Client, r.Op}]; ok {
				operations[at].Completed = *r
				delete(open, id{r.Client, r.Op})
			}
		}
	}
	for _, at := range open {
		operations[at].Completed = unanswered(operations[at].Invoked, end, "no answer before the run ended")
	}
	return operations
}

// unanswered returns an Unknown completion for an operation that has none.
func unanswered(invoked Record, at time.Duration, why string) Record {
	invoked.T, invoked.Phase, invoked.Error = at, Unknown, why
	return invoked
}

// WriteHistory writes a history as JSON lines, its header first.
func WriteHistory(w io.Writer, h History) error {
	buffered := bufio.NewWriter(w)
	encoder := json.NewEncoder(buffered)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(h.Header); err != nil {
		return fmt.Errorf("history header: %w", err)
	}
	for i, r := range h.Records {
		if err := encoder.Encode(r); err != nil {
			return fmt.Errorf("history record %d: %w", i, err)
		}
	}
	return buffered.Flush()
}

// ReadHistory reads what WriteHistory wrote, in any encoding that package text accepts. It drops a truncated last line,
// which a killed run may leave. After the first 50,000 records, instances may share their Metadata.
func ReadHistory(r io.Reader) (History, error) {
	var h History
	latest := map[listedInstance]Instance{}
	lines := text.NewLines(r)
	line, _, _, err := lines.Next()
	if errors.Is(err, io.EOF) {
		return h, errors.New("history has no header line")
	}
	if err == nil {
		err = json.Unmarshal(line, &h.Header)
	}
	if err != nil {
		return h, fmt.Errorf("history header: %w", err)
	}
	if h.Header.Format < 1 || h.Header.Format > HistoryFormat {
		return h, fmt.Errorf("unsupported history format %d; this build reads formats 1 to %d",
			h.Header.Format, HistoryFormat)
	}
	for {
		line, number, whole, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return h, nil
		}
		var record Record
		if err == nil {
			err = json.Unmarshal(line, &record)
		}
		switch {
		case err == nil:
			if len(h.Records) >= shareFrom {
				record.share(latest)
			}
			h.Records = append(h.Records, record)
		case !whole && line != nil:
			return h, nil
		default:
			return h, fmt.Errorf("history line %d: %w", number, err)
		}
	}
}

// shareFrom is the number of records from which a history is worth compacting. In a run of hours, most of the memory
// would go to copies of metadata that has not changed.
const shareFrom = 50_000

// listedInstance identifies an instance in a history.
type listedInstance struct {
	service Service
	key     InstanceKey
}

// share makes the record's list use the strings and metadata of equal instances in latest, and updates latest.
func (r *Record) share(latest map[listedInstance]Instance) {
	r.Instances = slices.Clone(r.Instances) // decoding leaves spare capacity
	for i := range r.Instances {
		now := &r.Instances[i]
		id := listedInstance{r.Service, now.Key()}
		if before, seen := latest[id]; seen && len(now.Metadata) > 0 && maps.Equal(before.Metadata, now.Metadata) {
			now.IP, now.Cluster, now.Metadata = before.IP, before.Cluster, before.Metadata
		} else {
			latest[id] = *now
		}
	}
}
