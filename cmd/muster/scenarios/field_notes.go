package scenarios

import (
	"fmt"
	"math/rand/v2"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// note is what a field's type does not say.
type note struct {
	// says describes the field in Markdown.
	says     string
	required bool
	// usual is the field's default in a file that is not complete.
	usual string
	// values are the valid strings, and keys the valid keys of a map. pattern matches the valid strings.
	values, keys []string
	pattern      string
	// positive excludes 0 and the empty list. signed allows negative numbers.
	positive, signed bool
	// maximum is a limit that scenarios.LimitOf does not know.
	maximum float64
}

func spelled[W ~string](values ...W) (texts []string) {
	for _, value := range values {
		texts = append(texts, string(value))
	}
	return texts
}

// drawable returns the kinds of faults that a draw may name.
func drawable() (kinds []string) {
	for _, kind := range run.Kinds() {
		if _, ok := scenarios.DrawFault(kind, rand.New(rand.NewPCG(1, 1))); ok {
			kinds = append(kinds, string(kind))
		}
	}
	return kinds
}

var (
	protocols = spelled(model.HTTP, model.GRPC)
	bounds    = history.DefaultBounds()
	// roles are the roles without an argument, and rolePattern matches the others.
	roles = spelled(scenarios.Leader, scenarios.Follower, scenarios.Followers, scenarios.Any, scenarios.All,
		scenarios.Others, scenarios.Victims, scenarios.Clients, scenarios.Providers, scenarios.Consumers)
)

const rolePattern = `^((n|node:|provider:?|consumer:?)[1-9][0-9]*|clients(-n?[1-9][0-9]*)+|` +
	`(node-of:)?[ep][1-9][0-9]*|zone:[a-z][a-z0-9-]*|responsible-for:.+)$`

func withDefault(says string, value any) note {
	return note{says: fmt.Sprintf("%s The default is %v.", says, value)}
}

// objectivePrefix begins the description of each objective.
const objectivePrefix = "The limit on "

// zoneLimits is the path of the objectives of one zone.
const zoneLimits = "zone_objectives.limits"

// withObjectives adds the notes of the objectives, which package checker defines.
func withObjectives(all map[string]note) map[string]note {
	for _, name := range measure.ImpactNames() {
		all["objectives."+string(name)] = note{says: objectivePrefix + measure.ImpactMeaning(name) + "."}
		all[zoneLimits+"."+string(name)] = note{says: "Like the objective " + string(name) + "."}
	}
	return all
}

// notes holds a note for each field, by path.
var notes = withObjectives(map[string]note{
	"name": {pattern: `^[a-z][a-z0-9]*(-[a-z0-9]+)*$`,
		says: "Lower-case letters, digits and single hyphens. It must differ from the catalog's names. Random " +
			"choices " +
			"depend on the name as well as the seed.", usual: "the file's name"},
	"claim":  {positive: true, says: "One sentence on what the scenario shows.", usual: "one that names the faults"},
	"source": {says: "What motivates it, such as a link to an incident report."},
	"file":   {says: "Written by muster, and replaced by the path of the file that it reads."},
	"copy_of": {says: "Written by muster: the built-in scenario that this is a copy of. Until you change `expect`, " +
		"a system is judged only by those expectations that it promises."},
	"command": {says: "Written by muster: the command that repeats a run, if it is not `simulate` or `live`."},
	"seed":    {says: "The default of `--seed`. `explore` and `shrink` write it."},
	"profiles": {usual: "`nacos2`, and `nacos1` if the load allows it",
		positive: true, values: spelled(scenarios.Nacos1, scenarios.Nacos2),
		says: "The generations of Nacos that it suits. The first is the default of `--profile`."},
	"cluster": {says: "The nodes."},
	"load":    {says: "The clients."},
	"plan":    {says: "The faults and [routine operations](scenarios.md#routine-operations), in order of time."},
	"draw":    {says: "Lets the seed choose the faults. It excludes `plan`."},
	"shift": {says: "Delays the plan, the silences and the end by this time. " +
		"With `0s`, a run with `objectives` keeps the written times."},
	"shift_within": {usual: "with `objectives`, the longest period of the system's tasks",
		says: "Lets the seed choose the `shift`, so that 8 seeds [cover this period](objectives.md#phases)."},
	"lasts": {usual: "long enough for the recovery, the steady calls, and the timers that the faults start",
		positive: true, says: "The length of the run."},
	"expect": {usual: "`holds` for what the system promises and the run can decide",
		keys:   spelled(checker.Properties...),
		values: spelled(verdict.Holds, verdict.Violated, verdict.Undecided),
		says: "The expected outcome of each property that must be decided. The system's other promises are judged " +
			"too. Only a file with `objectives` may leave it empty."},
	"ignore": {values: spelled(verdict.Ignorable...),
		says: "Properties to switch off. Otherwise they are judged where they apply, even if `expect` omits them."},
	"objectives": {says: "[Limits](objectives.md) on what clients experience. A run that exceeds one fails."},
	"zone_objectives": {says: "Objectives that cover [only one zone](objectives.md#zones), or only `subscribers`: " +
		"`{east: {write_outage: 15s}}`."},
	"zone_objectives.zone": {required: true, says: "The name of the zone."},
	zoneLimits:             {says: "Its limits."},
	"bounds":               {says: "The times and counts that checkers allow."},
	"sometimes": {values: spelled(checker.Conditions()...),
		says: "Conditions that must occur at least once for `exercised` to hold."},
	"tolerances": {values: spelled(verdict.Tolerances()...),
		says: "Replaces the weaknesses that checkers excuse in this system. `[]` excuses nothing."},
	"harsh": {says: "Written by muster: the scenario has [settings that provoke bugs](scenarios.md#harsh-settings), " +
		"so its small sizes move no bound."},
	"granted": {says: "The [tolerances that follow from settings](tolerances.md#tolerances-of-settings). muster " +
		"sets this field, and writes it to the scenarios that it saves."},
	"granted.tolerances": {values: spelled(verdict.Tolerances()...),
		says: "They add to the other tolerances, unless `tolerances` is `[]`."},
	"granted.except": {values: spelled(checker.Properties...), says: "The properties that are judged without them."},

	"cluster.nodes": {positive: true, says: "The number of members, named `n1`, `n2`, …",
		usual: "3, or as many as the zones or the plan need"},
	"cluster.spares": {usual: "those that the plan adds",
		says: "Further nodes, numbered after the members. They start when `add-node` or " +
			"`replace-node` names them, and count towards the limit of nodes. Clients and observers call a spare " +
			"only once it accepts connections."},
	"cluster.as_nacos": {says: "Makes muster's node behave as Nacos does, as with `--as-nacos`."},
	"cluster.nacos_release": {says: "[The release of Nacos](timings.md#releases) to imitate, such as `2.2.3`. " +
		"`--as-nacos=RELEASE` replaces it."},
	"cluster.failpoints": {says: "Defects that are on from the start, as with `--defect`: " +
		"`{\"muster/nodes/distro/skipSync\": \"return(true)\"}`."},
	"cluster.arguments": {says: "Further command-line arguments for every node."},
	"cluster.settings": {says: "The server's own [settings](settings.md#single-settings), by the names in its " +
		"manual: `{election-timeout: 5000}`. Objects may be nested. Write `n2/election-timeout` for one node."},
	"cluster.settings_file": {says: "[The file that the server reads](../settings.md), as with `--settings`. A " +
		"relative path begins at the scenario's file."},
	"cluster.defaults": {values: spelled(scenarios.ServerDefaults, scenarios.MusterDefaults),
		says: "[What the settings start from](settings.md#what-muster-changes). With objectives or a settings " +
			"file, the default is `server`."},
	"cluster.zones": {says: "The [sites](scenarios.md#zones) of the nodes. Each node and spare must be in one."},
	"cluster.zones.name": {required: true, pattern: `^[a-z][a-z0-9]*(-[a-z0-9]+)*$`,
		says: "Its name in the role `zone:NAME`."},
	"cluster.zones.nodes":        {required: true, positive: true, says: "Its nodes."},
	"cluster.zone_delay":         {says: "The delay between two zones, in each direction: half of a round trip."},
	"cluster.zone_links":         {says: "The pairs of zones that have another delay."},
	"cluster.zone_links.between": {required: true, positive: true, says: "The names of the two zones."},
	"cluster.zone_links.delay":   {says: "Their delay, in each direction."},
	"cluster.uneven_links": {says: "On simulated machines, the seed delays each link between two nodes by a tenth " +
		"of this time up to all of it, in each direction."},
	"cluster.disk": {values: spelled(scenarios.Ext4Disk, scenarios.CommonDisk, scenarios.StrictDisk),
		says: "What survives a crash on simulated machines. The default is `ext4`."},
	"cluster.unsynced_start": {
		says: "Do not make the names of files and folders durable once the cluster has started."},
	"cluster.start_within": {usual: "3s for muster's node and `--node`; less if something happens before 8s",
		says: "On simulated machines, the seed delays each node's first start by up to this time, so that their " +
			"periodic tasks are out of step. The delays leave at least 5s of `load.warm_up`."},
	"cluster.resegment": {
		says: "On simulated machines, TCP splits some writes and joins others. Otherwise each arrives as one piece."},
	"cluster.accounts":                {says: "Enables authentication."},
	"cluster.accounts.file":           {says: "The text of the nodes' accounts file, not its path."},
	"cluster.accounts.login":          {says: "The user that all clients log in as."},
	"cluster.accounts.login.name":     {says: "The user's name."},
	"cluster.accounts.login.password": {says: "The user's password. It is stored in the run folder."},

	"load.ephemeral_clients": {usual: "8, if the load names no clients that register",
		says: "Clients `e1`, `e2`, … Each registers an ephemeral instance and keeps it " +
			"alive. It also lists, updates, deregisters and registers again."},
	"load.persistent_clients": {usual: "4, if the load names no clients that register",
		says: "Clients `p1`, `p2`, … They write persistent instances, and read or list them."},
	"load.instances_per_client": {usual: "1",
		says: "The instances of each ephemeral client, each in another service. Over HTTP each has its own " +
			"heartbeats; over gRPC they share the client's connection. A silence covers them all."},
	"load.ephemeral_services": {usual: "1 to 100, by the number of clients",
		says: "The services that ephemeral clients and subscribers are spread over."},
	"load.persistent_services": {usual: "1 to 100, by the number of clients",
		says: "The services that persistent clients are spread over."},
	"load.protocol": {values: protocols,
		says: "Over `http`, the default, heartbeats keep instances alive. Over `grpc`, connections do; it needs " +
			"`nacos2`. Observers always use HTTP."},
	"load.subscribers": {usual: "3, with the default clients",
		says: "Clients that each subscribe to one ephemeral service, and record every update. Over " +
			"HTTP they poll every 10 s, and get UDP pushes in between."},
	"load.zones": {usual: "an equal share of each kind",
		says: "The clients of each [zone](scenarios.md#zones): `{east: {ephemeral_clients: 10, subscribers: 2}}`. " +
			"It also takes `persistent_clients`."},
	"load.zones.name":                       {required: true, says: "The name of the zone."},
	"load.zones.clients":                    {says: "Its numbers of clients."},
	"load.zones.clients.ephemeral_clients":  {says: "Its ephemeral clients."},
	"load.zones.clients.persistent_clients": {says: "Its persistent clients."},
	"load.zones.clients.subscribers":        {says: "Its subscribers."},
	"load.operations_per_second": {usual: "10; with objectives, 20",
		says: "The total rate of the ephemeral and persistent clients, without " +
			"heartbeats. A client waits for each answer, so few clients cannot reach a high rate; the results say " +
			"so. At 0, ephemeral clients only register and send heartbeats."},
	"load.read_share": {usual: "0.5",
		maximum: 1, says: "The share of the operations that are reads or lists. A load that would " +
			"rarely write still begins with 12 writes of each kind, and one of its ephemeral clients deregisters."},
	"load.read_modes": {values: spelled(model.ReadLinearizable, model.ReadLeader, model.ReadLocal),
		says: "Each read or list uses one of these, at random. `leader` is Consul's default mode, and `local` may be " +
			"stale. With objectives, the default is that of the registry's library. Otherwise it is `linearizable` " +
			"for persistent services, and `local` for ephemeral ones. `local-reads-linearizable` needs `local`."},
	"load.ephemeral_read_modes": {values: spelled(model.ReadLinearizable, model.ReadLeader, model.ReadLocal),
		says: "Replaces `read_modes` for ephemeral services. In a complete file without objectives, the default is " +
			"`local`. Nacos's protocols have no other mode for them."},
	"load.timeout": {usual: "3s; longer with a slow link or distant zones; as Nacos, 50s over HTTP and 3s over gRPC",
		positive: true,
		says:     "The time limit of each request. The outcome of a write that times out is unknown."},
	"load.lease": {says: "How long ephemeral clients ask to stay registered after a heartbeat, in whole seconds: the " +
		"TTL or session timeout, or Nacos's `preserved.ip.delete.timeout`. The default is " +
		"[the registry's](registries.md#servers)."},
	"load.unhealthy_after": {says: "Nacos's `preserved.heart.beat.timeout`. The default is 15s, or a shorter lease."},
	"load.retry": {says: "How clients repeat a failed write, heartbeat or watch, except over gRPC. By default they " +
		"try the next node after 500ms, and persistent clients at once."},
	"load.retry.pause": withDefault("The time before the first repetition.", model.DefaultRetryPause),
	"load.retry.max_pause": {says: "The pause doubles with each further failure, up to this. " +
		"The default is `pause`."},
	"load.retry.attempts_per_node": withDefault("How often a client tries a node before it moves to the next.", 1),
	"load.etcd":                    {says: "Options of etcd's client library, whose own default is both switches off."},
	"load.etcd.require_leader": {says: "A watch ends when its member has no leader. The default is false with " +
		"objectives, and otherwise true."},
	"load.etcd.new_leases": {
		says: "A client that registers again takes a new lease, and lets the old one expire. After a failed " +
			"write, the instance keeps its lease.",
	},
	"load.etcd.keepalives":        withDefault("Clients ping idle connections, and close silent ones.", true),
	"load.etcd.keepalive_time":    withDefault("The idle time before a ping, 10s or more.", model.DefaultKeepalive),
	"load.etcd.keepalive_timeout": withDefault("How long a client waits for the answer.", model.DefaultKeepalive),
	"load.connect_timeout": {usual: "`timeout`; as Nacos over HTTP, at most 3s",
		says: "How long a client of Nacos's HTTP API waits for a new connection, within `timeout`."},
	"load.random_nodes": {usual: "false; as Nacos over HTTP, true unless `variety.roaming` is given",
		says: "Clients without a connection or a session choose a node at random after each write or heartbeat. " +
			"Otherwise they stay with a node until it fails."},
	"load.heartbeat_interval": {usual: "5s, but at most a third of `unhealthy_after` or `lease`",
		says: "The time between heartbeats; Nacos's clients use 5s. Ephemeral clients need it.",
	},
	"load.heartbeat_phase": {says: "Written by muster in a run with a shift: when the first client sends a " +
		"heartbeat. The others follow at even distances."},
	"load.random_phases": {usual: "true",
		says: "The seed chooses when each client first sends a heartbeat, polls and connects. With `false`, the clients " +
			"of a small load do that together."},
	"load.observe_interval": {usual: "1s; with objectives, 500ms; longer for over 20 services, or a slow link",
		says: "How often an observer at each node lists each service, and how long it waits for an answer. " +
			"At 0 there are no observers, which most properties need."},
	"load.failover_probe": {says: "The time between the persistent writes of a probe that measures outages. It " +
		"writes to each node in turn, and does not wait for answers. At 0 there is no probe."},
	"load.warm_up": {usual: "8s, or less before an early step",
		says: "How long clients wait before their first operation."},
	"load.stop": {usual: "after the recovery, or shortly before a given `lasts`",
		says: "When clients stop their operations; 0 means never. Heartbeats, observers and steady calls " +
			"continue. It must not be after `lasts`."},
	"load.lockstep": {says: "Clients act only at multiples of this time, so that their requests contend."},
	"load.rewrite_all": {
		says: "Persistent clients keep rewriting a few addresses. Lists stay short, but a later write can hide a loss.",
	},
	"load.leaving": {usual: "2, but at most half of the clients, and one without a silence stays",
		maximum: model.MaxClients,
		says:    "How many ephemeral clients, counted from the last, deregister at `stop`."},
	"load.steady_calls": {usual: "derived, if the load has more than scripts",
		says: "[Further clients](scenarios.md#the-schedule) that keep making each kind of call at each node. The " +
			"omitted fields are derived, unless a complete file sets `interval` and `hold`."},
	"load.steady_calls.interval": {usual: "1s for every three nodes; longer on a `--target` or in a very long run",
		says: "The time between two calls of a kind at one node, at least 100ms. `0s` means no steady calls."},
	"load.steady_calls.roaming_interval": {usual: "1s",
		says: "The same for the clients that change their node after a failure. Outages are this exact."},
	"load.steady_calls.from":        {says: "When they begin, if that is after `warm_up`."},
	"load.steady_calls.hold":        {says: "How long a visitor leaves its instance unchanged, at least 1s."},
	"load.steady_calls.subscribers": {says: "Adds a subscriber at each node."},
	"load.steady_calls.deaths":      {says: "Adds ephemeral instances whose clients fall silent at once."},
	"load.steady_calls.lease":       {says: "Their lease over Nacos's HTTP API, at least 1s. 0 means the load's."},
	"load.steady_calls.servers": {says: "Adds a persistent instance for each node, whose server keeps dying and " +
		"returning."},
	"load.silences": {usual: "one in each fault, with an objective on dead instances",
		says: "Periods in which an ephemeral client sends nothing, as if it had died."},
	"load.silences.client": {required: true, positive: true, maximum: model.MaxClients,
		says: "The ephemeral client."},
	"load.silences.from": {says: "When the silence begins."},
	"load.silences.hang_up": {says: "Closes a gRPC client's connection, as when its process is killed. Otherwise the " +
		"connection stays open, as when its machine loses power. It excludes `for`."},
	"load.silences.for": {says: "How long it lasts; 0 means to the end. One client's silences must not overlap."},
	"load.servers": {says: "Servers that each listen on a port, and register it as a persistent instance. The " +
		"registry has to probe them."},
	"load.servers_also_in": {says: "A second namespace in which the servers register."},
	"load.outages":         {says: "Periods in which a server fails its health checks."},
	"load.outages.server": {required: true, positive: true, maximum: model.MaxClients,
		says: "One of `load.servers`."},
	"load.outages.from": {says: "When the outage begins."},
	"load.outages.for":  {says: "How long it lasts; 0 means to the end. One server's outages must not overlap."},
	"load.scripted":     {says: "Further clients that follow a fixed schedule."},
	"load.variety":      {says: "Uses more of the registry, in ways that the seed chooses."},
	"load.marker_ttl":   {says: "NATS: how long the marker of an expired key stays. The default is `5m`."},
	"load.watch_wait": {says: "Consul: how long a blocking query waits for a change. The default is `16s`. A longer " +
		"wait shows a missed wake-up, but a subscriber also notices a silent node later."},
	"load.namespace":        {says: "Where everything is registered. The default is `public`."},
	"load.prefix":           {says: "Starts every service's name, so that two runs on one cluster do not collide."},
	"load.compact_interval": {says: "With `applications`: how often etcd's history is compacted. 0 means never."},

	"applications": {says: "Your own providers and consumers; see [Applications](../applications.md)."},
	"applications.service": {says: "The name under which the providers register. On etcd, NATS and ZooKeeper it is " +
		"a part of all their keys. On Nacos it may be `NAMESPACE##GROUP@@NAME`."},
	"applications.provider": {says: "The command that starts a provider.", usual: "muster's own client"},
	"applications.consumer": {says: "The command that starts a consumer.",
		usual: "none with a `provider`, and otherwise muster's own client"},
	"applications.providers": {says: "How many providers run from the start. One more starts at the end.", usual: "2"},
	"applications.consumers": {says: "How many consumers run.", usual: "1"},
	"applications.list": {usual: "`providers:`, or none with a `request`",
		says: "The text after which a consumer prints its list, or the URL at which it serves it: `:8080/providers`."},
	"applications.folder": {says: "Where the relative paths in the commands begin.", usual: "the file's folder"},
	"applications.starts_within": withDefault("How long a provider may take to be listed at first, and a consumer "+
		"to show its list or to serve requests. If set, it also limits a consumer's restart.",
		model.DefaultStartsWithin),
	"applications.grace_period": withDefault("How long a program may take to exit after SIGTERM, before it is "+
		"killed.", model.DefaultGracePeriod),
	"applications.restart_on_exit": {says: "Restart a program that exits, after 1 s. The pause doubles with each " +
		"further exit, up to 30 s. Otherwise an exit violates `running`."},
	"applications.request": {says: "The HTTP request that muster sends to each consumer. A string is its `url`."},
	"applications.request.url": {required: true, positive: true,
		says: "The port and the path, without a host: `:8080/order`."},
	"applications.request.method":  {says: "The method.", usual: "`GET`, or `POST` with a `body`"},
	"applications.request.headers": {says: "The headers by name. Their values are hidden in the run."},
	"applications.request.body":    {says: "The body. If it is JSON, the default `Content-Type` says so."},
	"applications.request.rate": {says: "Requests per second to each consumer, however slowly it responds.",
		usual: fmt.Sprint(model.DefaultRequestRate)},
	"applications.request.timeout": withDefault("How long a response may take.", model.DefaultRequestTimeout),
	"applications.request.statuses": {says: "The statuses of a success. No redirect is followed.",
		usual: "200 to 299"},
	"applications.request.contains": {says: "A text that the body of a success must contain."},

	"load.scripted.name":     {required: true, positive: true, says: "The client's name in the history."},
	"load.scripted.protocol": {values: protocols, says: "The default is `http`."},
	"load.scripted.node": {required: true, positive: true,
		says: "The node that it asks. Over gRPC it fails over to others."},
	"load.scripted.pinned": {says: "Prevents that failover."},
	"load.scripted.service": {positive: true,
		says: "The service that it uses, or the namespace that it creates or deletes. Only `send` and `silent` " +
			"need none."},
	"load.scripted.ephemeral":  {says: "Makes its instances ephemeral instead of persistent."},
	"load.scripted.number":     {says: "Determines the address of its instances. A client that writes needs one."},
	"load.scripted.owner":      {says: "The node that must be responsible for its instances; 0 means any."},
	"load.scripted.actions":    {says: "The actions of its script, in order of time."},
	"load.scripted.actions.at": {says: "When the action happens."},
	"load.scripted.actions.do": {required: true,
		values: spelled(model.Register, model.Deregister, model.Heartbeat, model.Observe, model.Pushed,
			model.ClientSilent, model.DeleteService, model.CreateNamespace, model.DeleteNamespace,
			model.ListNamespaces, model.Send),
		says: "What the client does. `observe` lists the service, `pushed` subscribes to it, and `silent` is " +
			"permanent. An HTTP client that only observes waits at most 500ms for an answer. " +
			"A single ephemeral `register` starts heartbeats; over gRPC, only if the load has observers " +
			"and the script has no `beat`."},
	"load.scripted.actions.weight":   {says: "The weight of a registered instance; 0 means 1."},
	"load.scripted.actions.version":  {says: "A value for the metadata of a registered instance."},
	"load.scripted.actions.disabled": {says: "Registers the instance as disabled."},
	"load.scripted.actions.every":    {says: "Repeats the action at this interval. Each write uses another instance."},
	"load.scripted.actions.until":    {says: "When the repetition ends."},
	"load.scripted.actions.request": {
		says: "With `send`: a method and a path with its query, such as `GET /nacos/v1/ns/operator/switches`, or the " +
			"type of a gRPC request. Only the property `answers` knows its effect, unless it is a " +
			"[routine operation](scenarios.md#routine-operations)."},
	"load.scripted.actions.body": {says: "With `send`: an encoded form, or the JSON of a gRPC request."},
	"load.scripted.actions.freeze": {
		says: "With `send` over gRPC: for how long afterwards the client neither reads nor writes."},
	"load.scripted.actions.hang_up": {says: "With `silent`: closes the connections, as when a process dies."},

	"load.variety.scopes": {
		says: "Spreads the ephemeral and persistent clients over namespaces, groups and clusters. `--registry` " +
			"and `--target` ignore it."},
	"load.variety.providers": {says: "Clients that register, change, disable and deregister instances of five " +
		"shared services."},
	"load.variety.consumers": {says: "Clients that subscribe to the shared services, and come and go. They need " +
		"`providers`."},
	"load.variety.operators": {says: "Clients that set metadata and protect thresholds, and create and delete " +
		"services. They need `providers`."},
	"load.variety.pace": withDefault("The mean time between two changes of the shared services, at least 10ms.",
		model.DefaultPace),
	"load.variety.basic": {says: "These clients only register, renew, deregister, list and watch. " +
		"`--registry` and `--system` set it."},
	"load.variety.ephemeral_only": {says: "Leaves out the two persistent shared services. It is set for a system " +
		"that stores no data."},
	"load.variety.quiet_from": {says: "The start of a phase with only heartbeats, subscriptions and observers."},
	"load.variety.quiet_for": {
		says: "The length of that phase. 200s outlast every timer of muster's node."},
	"load.variety.rivals": {
		says: "Clients that write the same persistent instances through different nodes. They expose a write that " +
			"is applied twice."},
	"load.variety.rival_pace": withDefault("The mean time between two writes of a rival, at least 10ms.",
		model.DefaultPace),
	"load.variety.batchers": {
		says: "Clients that register batches over gRPC. They need `ephemeral_clients` and `nacos2`."},
	"load.variety.ballast": {
		says: "Makes the batches of the first batcher larger than 1 MiB, so that nodes replicate them in parts. " +
			"Without `batchers`, it pads the metadata of `persistent_clients` to 1,024 characters. With `basic`, " +
			"as on a registry with a driver, it also pads half of the writes of `providers`."},
	"load.variety.sparse": {
		says: "Adds a client that writes three persistent services rarely, so that no later write hides a missed " +
			"push."},
	"load.variety.watchers":       {says: "Adds subscribers of all services at every node."},
	"load.variety.maintenance":    {says: "The mean time between two commands to Raft, such as a leadership transfer."},
	"load.variety.administration": {says: "Adds a client that changes and reads namespaces and a switch."},
	"load.variety.newest_api": {
		says: "Each client draws its version of the HTTP API, from 1 to this. Versions above 1 need `nacos2`."},
	"load.variety.grpc_share": {
		says: "The share of clients that use gRPC although `protocol` is `http`. Observers and steady calls do not. " +
			"It needs `nacos2`."},
	"load.variety.retries": {
		says: "Each client draws when and where it repeats a failed request. It excludes `retry`."},
	"load.variety.roaming":     {says: "Half of the HTTP clients pick a random node after each write or heartbeat."},
	"load.variety.subscribing": {says: "Clients that register over gRPC also subscribe on that connection."},
	"load.variety.leases": {
		says: "Each ephemeral client that sends heartbeats draws its own timeouts, which replace the bounds of " +
			"expiry."},
	"load.variety.patches": {
		says: "Providers also use partial updates and batches of metadata. It needs `nacos2`."},
	"load.variety.probe": {
		says: "How `load.servers` are checked: `tcp` (the default), `http`, `busy`, `mixed` or `none`. `busy` is " +
			"like " +
			"`http`, but in an outage they answer 503 or not at all, which adds 12s to `bounds.probed_down`. `mixed` " +
			"checks them as `busy` in the first namespace, and by TCP in the one that `load.servers_also_in` names. " +
			"With `none`, which needs `nacos2`, they report their own health."},
	"load.variety.changes_at": {says: "When clients begin to make [every change](families.md#every-change), each in " +
		"a service of its own. They first write the old states, which takes 8s, so set this about 20s after `warm_up`. " +
		"The changes take 8s too. They ignore `stop` and `--protocol`. Unless `changes_named` begins with `http-`, " +
		"they use both protocols, and need the profile `nacos2`."},
	"load.variety.changes_named": {says: "Keeps only the changes whose names contain this in any case, such as " +
		"`weight-zero`."},
	"load.variety.canary_at": {says: "When a client at each node reads, writes and rereads a persistent service," +
		" for `available`."},

	"load.variety.timeouts": {says: "Ephemeral clients, persistent clients and rivals wait for a quarter of " +
		"`timeout`, all of it, or three times as long, unless they use gRPC."},
	"load.variety.turn": {maximum: model.Turns,
		says: "Shifts which clients `grpc_share` and `timeouts` select. With `timeouts`, 0 lets the seed choose."},
	"load.variety.omissions": {
		says: "Clients leave out optional parameters that have their default, and write others in another form. With " +
			"`patches`, partial updates leave out the values that are to stay."},
	"load.variety.extremes": {
		says: "Providers and their readers use the longest names and metadata, the extreme weights, ports and page " +
			"sizes, and change an instance without a pause. Some metadata are too long, and may be refused. Names " +
			"and metadata contain characters that need escaping."},
	"load.variety.lapses": {
		says: "Providers that use HTTP stop the heartbeats of one instance for a while, and continue the others. " +
			"The pause grows with `heartbeat_interval`. A driver's clients do so only if they never renew on their own."},
	"load.variety.repeats": {
		says: "Providers and rivals repeat earlier writes, consumers subscribe twice on one connection, and batchers " +
			"send empty batches. That exposes a node that wrongly takes a request for redundant."},
	"load.variety.small_changes": {
		says: "Most writes of providers and batchers change only one detail. That exposes checksums that omit a " +
			"field."},
	"load.variety.full_heartbeats": {says: "Half of the ephemeral HTTP clients first register with a heartbeat."},
	"load.variety.always_full_heartbeats": {says: "Most ephemeral HTTP clients describe their instance in every " +
		"heartbeat, as old SDKs do, and never change it. Those that fall silent or leave do not."},
	"load.variety.drop_older_pushes": {says: "gRPC subscribers drop a push whose timestamp is older than that of " +
		"the last list from the same connection, as the SDKs do. UDP subscribers always do."},

	"plan.at": {says: "When the fault is injected, from the start of the run."},
	"plan.within": {says: "Delays the step by a random time up to this, chosen by the seed. The next step must " +
		"not come before `at` plus `within`."},
	"plan.after_write": {says: "Injects the fault as soon as a client has seen a persistent write acknowledged " +
		"after `at`. `within` is then the longest wait, after which the fault comes anyway."},
	"plan.episode": {says: "A label that stored scenarios may have. It has no effect."},
	"plan.postpones": {says: "If this step is late, so are all later ones. They also " +
		"[wait for its restart](scenarios.md#one-node-at-a-time)."},
	"plan.fault":      {required: true, says: "The fault."},
	"plan.fault.kind": {required: true, values: spelled(run.Kinds()...), says: "It decides which other fields apply."},
	"plan.fault.on":   {says: "The roles of the targets, or the clients of an operation, such as `e1`."},
	"plan.fault.gap": {says: "The pause between two targets, which the fault then hits " +
		"[one at a time](scenarios.md#one-node-at-a-time)."},
	"plan.fault.for": {says: "How long the fault lasts. muster then undoes [this fault and no other]" +
		"(scenarios.md#how-long-a-fault-lasts). It may also stand beside `at`."},
	"plan.fault.turn": {says: "Written by muster for a fault with `gap` and roles such as `leader`. It then decides " +
		"the step's target."},
	"plan.fault.turn.fault":  {says: "The position of the rolling fault in the plan as it was written, from 1."},
	"plan.fault.turn.number": {says: "Which of its targets this step hits, from 1."},
	"plan.fault.turn.of":     {says: "The roles of the rolling fault."},
	"plan.fault.id":          {says: "A name for `undoes`."},
	"plan.fault.undoes": {says: "Limits a step such as `heal` to the earlier fault with this `id`. With `within`, " +
		"the step is as late as that fault was."},
	"plan.fault.optional": {says: "Lets `exercised` hold although this fault is skipped or has no effect, as long as " +
		"another has one. The faults of a `draw` are optional."},
	"plan.fault.sides": {says: "Lists of roles: the sides of a partition, the source and destination of a cut, or " +
		"the two ends of a link fault. A link fault without sides affects all links."},
	"plan.fault.offset": {signed: true, says: "How far a clock is set ahead, or back if it is negative."},
	"plan.fault.drift_ppm": {signed: true,
		says: "How much a clock runs fast, in parts per million: 1000000 doubles its speed. A negative drift must be " +
			"above -1000000."},
	"plan.fault.delay": {says: "The time added to each packet or fsync, or for which a goroutine or a message " +
		"is delayed (1h at most)."},
	"plan.fault.share": {maximum: 1,
		says: "The share of the packets, messages, disk calls or sites that is affected, or of the processor that " +
			"is left (0.000001 at least). A fault that requires it refuses 0."},
	"plan.fault.rate_bytes_per_second": {says: "The bandwidth of a `narrow-link`, in each direction: 1 at least."},
	"plan.fault.room_bytes":            {says: "The free space that a `full-disk` leaves."},
	"plan.fault.bits":                  {says: "How many bits a `bit-rot` flips on each disk: 1 at least."},
	"plan.fault.period": {says: "The cycle of a `clock-strobe`, or of a cut that flaps. The fault is active for " +
		"half of it, so it must be an even number of nanoseconds."},
	"plan.fault.port":      {says: "Limits a cut to the packets from or to this port."},
	"plan.fault.udp":       {says: "Limits a cut to datagrams, such as Nacos's pushes and Consul's gossip."},
	"plan.fault.half_open": {says: "Limits a `cut` to the TCP connections that its source opens or has opened."},
	"plan.fault.rejects":   {says: "Makes a cut answer with resets instead of dropping packets."},
	"plan.fault.failpoint": {says: "The defect that a `failpoint` switches on, such as `liveness/neverExpire`."},
	"plan.fault.term":      {says: "The failpoint's expression, such as `return(true)`."},
	"plan.fault.call": {says: "The system call that the fault waits for, such as `rename`, " +
		"`sync in storage.(*Log).Append` or `send to port 8848 (POST)`."},
	"plan.fault.survives": {
		says: "Which unsynced changes outlast a crash: `nothing`; only the `names` of files; those and `torn` data; or " +
			"`everything`. By default the disk and the seed decide."},
	"plan.fault.files": {
		says: "Limits a `bit-rot` to the files whose paths within the data folder begin with this."},
	"plan.fault.weight":    {says: "The weight that a `set-weight` gives. It may be 0."},
	"plan.fault.threshold": {says: "The protection threshold that a `set-threshold` gives, as a share. It may be 0."},
	"plan.fault.site": {says: "Where goroutines are delayed: at a line (`store.go:88`), or in a file, folder or " +
		"module."},

	"draw.stretch": {says: "Multiplies the times between faults and the shifts of clocks, for a long lease."},
	"draw.from":    {says: "The earliest time of a fault."},
	"draw.until": {required: true, positive: true,
		says: "When all faults are undone: before `lasts`, and at most 24h after `from`."},
	"draw.kinds": {required: true, positive: true, values: drawable(),
		says: "The kinds to choose from. At most one fault of each family is active at a time."},

	"bounds.converge": withDefault("How long nodes may take to agree after a start or a heal. Each second above "+
		"the default adds a second to the defaults of `detect` and `elect`.", bounds.Converge),
	"bounds.detect": withDefault("How long nodes may take to notice a lost peer, and to take over its clients.",
		bounds.Detect),
	"bounds.start": {says: "How long a new cluster may take to serve. By default it must when the clients start."},
	"bounds.max_lease": {usual: "no limit; for Nacos, its `client.expired.time`",
		says: "When nodes remove a silent HTTP instance at the latest, whatever lease it has."},
	"bounds.orphaned": withDefault("How long nodes may keep the gRPC instances of a node that they have lost.",
		bounds.Orphaned),
	"bounds.retained": withDefault("How long nodes keep an empty service, and the overrides of a departed instance, "+
		"at least.", bounds.Retained),
	"bounds.retained_copies": withDefault("How long nodes keep the gRPC instances of a node from which they are cut "+
		"off, at least.", bounds.RetainedCopies),
	"bounds.empty_service": withDefault("How long nodes keep an empty service at most.", bounds.EmptyService),
	"bounds.recover": withDefault("How long a provider may stay unlisted, or a consumer out of date, without a fault.",
		bounds.Recover),
	"bounds.unused_override": withDefault("How long nodes keep the overrides of a departed instance at most.",
		bounds.UnusedOverride),
	"bounds.push": {usual: "half of `sync`", says: "How long a subscriber may lag behind the nodes that serve it."},
	"bounds.extra_trips": {
		says: "How many more round trips than six a change may take. They count on slow links and disks."},
	"bounds.elect": {usual: fmt.Sprintf("%v; %v for muster's node", bounds.Elect, system.OwnElection),
		says: "How long a majority that has lost its leader may take to serve again."},
	"bounds.sync": withDefault("How long a change may take to reach every node of its group.", bounds.Sync),
	"bounds.unhealthy_after": withDefault("The earliest time at which a silent instance may turn unhealthy.",
		bounds.UnhealthyAfter),
	"bounds.removed_after": withDefault("The earliest time at which a silent instance may be removed.",
		bounds.RemovedAfter),
	"bounds.expiry_slack": withDefault("How much later than that each must have happened.",
		fmt.Sprintf("%v, or %v with a gRPC load", bounds.ExpirySlack, bounds.OfConnections().ExpirySlack)),
	"bounds.probed_down": withDefault("The time to detect that a server has stopped listening.", bounds.ProbedDown),
	"bounds.probed_up":   withDefault("The time to detect that it listens again.", bounds.ProbedUp),
	"bounds.min_operations": withDefault("How many operations must succeed for `exercised`. Each kind that an "+
		"expected property needs must reach a tenth of it.", bounds.MinOperations),
	"bounds.linearize": withDefault("The wall time that the search for an order of one service's operations may take.",
		bounds.Linearize),
})
