package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/magiconair/properties"

	"muster/model/text"
	"muster/nodes/auth"
	"muster/nodes/node"
)

// nacosSetting is a Nacos setting that the node supports.
type nacosSetting struct {
	// properties are its names in application.properties and after -D, newest first. As in Spring, each is also an
	// environment variable.
	properties []string
	// variables are the environment variables of Nacos's Docker image.
	variables []string
	// flag names the flag that overrides it, if any.
	flag string
	what string
	// blank is set if an empty value is meaningful.
	blank bool
	use   func(s *nacosSettings, value string) error
}

// nacosSettings collects values until all settings are read.
type nacosSettings struct {
	*settings
	host, port      string
	auth, alone     bool
	accounts        auth.Accounts
	members, listen string
}

// nacosTable lists the settings. The manual's table is generated from it.
var nacosTable = []nacosSetting{
	{properties: []string{"nacos.server.main.port", "server.port"},
		variables: []string{"NACOS_APPLICATION_PORT"}, flag: "addr",
		what: "HTTP port; the gRPC and Raft ports are derived from it",
		use:  func(s *nacosSettings, value string) error { s.port = value; return nil }},
	{properties: []string{"nacos.server.ip", "nacos.inetutils.ip-address"},
		variables: []string{"NACOS_SERVER_IP"}, flag: "addr",
		what: "advertised address; the node then listens on all interfaces",
		use:  func(s *nacosSettings, value string) error { s.host = value; return nil }},
	{properties: []string{"server.address"}, flag: "listen", what: "address to listen on",
		use: func(s *nacosSettings, value string) error { s.listen = value; return nil }},
	{properties: []string{"nacos.server.contextPath", "server.servlet.contextPath", "server.servlet.context-path"},
		variables: []string{"SERVER_SERVLET_CONTEXTPATH"}, flag: "context-path", blank: true,
		what: "URL prefix to serve besides /nacos",
		use:  func(s *nacosSettings, value string) error { s.ContextPath = cmp.Or(value, "/"); return nil }},
	{properties: []string{"nacos.member.list"}, variables: []string{"MEMBER_LIST", "NACOS_SERVERS"}, flag: "members",
		what: "all members", use: func(s *nacosSettings, value string) error { s.members = value; return nil }},
	{properties: []string{"nacos.standalone"}, flag: "members",
		what: "`true`: run a single node and ignore the member list",
		use:  func(s *nacosSettings, value string) error { return setBool(&s.alone, value) }},
	{variables: []string{"MODE"}, flag: "members", what: "`standalone`: run a single node",
		use: func(s *nacosSettings, value string) error { s.alone = s.alone || value == "standalone"; return nil }},
	{properties: []string{"nacos.core.auth.enabled"}, variables: []string{"NACOS_AUTH_ENABLE"}, flag: "accounts",
		what: "enables authentication; `POST /nacos/v1/auth/users/admin` creates the first administrator",
		use:  func(s *nacosSettings, value string) error { return setBool(&s.auth, value) }},
	{properties: []string{
		"nacos.plugin.auth.nacos.token.secret.key", "nacos.core.auth.plugin.nacos.token.secret.key",
		"nacos.core.auth.default.token.secret.key",
	},
		variables: []string{"NACOS_AUTH_TOKEN"}, flag: "accounts",
		what: "token signing key, at least 32 bytes in Base64",
		use:  func(s *nacosSettings, value string) error { s.accounts.SecretKey = value; return nil }},
	{properties: []string{
		"nacos.plugin.auth.nacos.token.expire.seconds", "nacos.core.auth.plugin.nacos.token.expire.seconds",
		"nacos.core.auth.default.token.expire.seconds",
	},
		variables: []string{"NACOS_AUTH_TOKEN_EXPIRE_SECONDS"}, flag: "accounts", what: "token lifetime in seconds",
		use: func(s *nacosSettings, value string) error { return setCount(&s.accounts.TokenSeconds, value) }},
	{properties: []string{"nacos.core.auth.server.identity.key"},
		variables: []string{"NACOS_AUTH_IDENTITY_KEY"}, flag: "accounts",
		what: "header with which members authenticate to each other",
		use:  func(s *nacosSettings, value string) error { s.accounts.Identity.Key = value; return nil }},
	{properties: []string{"nacos.core.auth.server.identity.value"},
		variables: []string{"NACOS_AUTH_IDENTITY_VALUE"}, flag: "accounts",
		what: "secret value of that header", use: func(s *nacosSettings, value string) error {
			s.accounts.Identity.Value = value
			return nil
		}},
	{properties: []string{"nacos.core.param.check.enabled"}, variables: []string{"NACOS_CORE_PARAM_CHECK_ENABLED"},
		what: "`false`: parameters may have any length and characters",
		use:  func(s *nacosSettings, value string) error { return setNot(&s.ParamCheck.Off, value) }},
	{properties: []string{"nacos.naming.service.metadata.length"},
		what: "maximum total length of an instance's metadata (default 1024 characters)",
		use:  func(s *nacosSettings, value string) error { return setCount(&s.ParamCheck.Metadata, value) }},
	{properties: []string{"nacos.naming.expireInstance"},
		what: "`false`: instances without heartbeats turn unhealthy but are not removed",
		use:  func(s *nacosSettings, value string) error { return setNot(&s.KeepSilent, value) }},
	{properties: []string{"nacos.naming.data.warmup"},
		what: "`true`: version 1 of the naming API answers 503 until the node has loaded a peer's data",
		use:  func(s *nacosSettings, value string) error { return setBool(&s.Warmup, value) }},
	{properties: []string{"nacos.naming.empty-service.auto-clean"},
		what: "`false`: keep empty services; Nacos ignores this since 2.2.0",
		use:  func(s *nacosSettings, value string) error { return setNot(&s.Ages.KeepEmptyServices, value) }},
	{properties: []string{"nacos.naming.clean.empty-service.expired-time"},
		what: "how long an empty service is kept, in ms (default 60000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.Ages.EmptyService, value) }},
	{properties: []string{"nacos.naming.clean.expired-metadata.expired-time"},
		what: "how long operators' metadata outlive their instance, in ms (default 60000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.Ages.Metadata, value) }},
	{properties: []string{"nacos.naming.clean.empty-service.interval"},
		what: "interval between cleanups of empty services, in ms (default 60000, minimum 5000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.CleanEvery.EmptyServices, value) }},
	{properties: []string{"nacos.naming.clean.expired-metadata.interval"},
		what: "interval between cleanups of expired metadata, in ms (default and minimum 5000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.CleanEvery.Metadata, value) }},
	{properties: []string{"nacos.naming.client.expired.time"},
		what: "how long a client is kept after its node stops confirming it, in ms (default 180000); " +
			"in Nacos also the longest lease",
		use: func(s *nacosSettings, value string) error { return setMillis(&s.Ages.Copy, value) }},
	{properties: []string{"nacos.core.protocol.raft.data.election_timeout_ms"},
		what: "Raft's election timeout, in ms (default 1000; Nacos's default and minimum is 5000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.ElectionTimeout, value) }},
	{properties: []string{"nacos.core.protocol.distro.data.sync.delayMs"},
		what: "delay before a change is sent to the peers, in ms (default 1000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.SyncDelay, value) }},
	{properties: []string{"nacos.core.protocol.distro.data.sync.timeoutMs"},
		what: "timeout of such a request, in ms (default 3000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.SyncTimeout, value) }},
	{properties: []string{"nacos.core.protocol.distro.data.sync.retryDelayMs"},
		what: "pause after its failure, in ms (default 3000; 5000 as nacos1)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.SyncRetryDelay, value) }},
	{properties: []string{"nacos.core.protocol.distro.data.verify.intervalMs"},
		what: "interval between checks of the peers' copies, in ms (default 5000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.VerifyEvery, value) }},
	{properties: []string{"nacos.core.protocol.distro.data.load.retryDelayMs"},
		what: "longest pause between attempts to load a peer's data, in ms (default 30000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.LoadRetry, value) }},
	{properties: []string{"nacos.core.member.fail-access-cnt"},
		what: "how many failed reports in a row leave a peer SUSPICIOUS and not DOWN (default 3)",
		use:  func(s *nacosSettings, value string) error { return setCount(&s.FailuresAllowed, oneForZero(value)) }},
	{properties: []string{"nacos.naming.push.pushTaskDelay"},
		what: "delay from a change to its push, in ms (default 500; 1000 as nacos1)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.PushDelay, oneForZero(value)) }},
	{properties: []string{"nacos.naming.push.pushTaskTimeout"},
		what: "how long a gRPC subscriber has to acknowledge a push, in ms (default 5000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.PushTimeout, oneForZero(value)) }},
	{properties: []string{"nacos.naming.push.pushTaskRetryDelay"},
		what: "pause after a failed push, in ms (default 1000)",
		use:  func(s *nacosSettings, value string) error { return setMillis(&s.PushRetryDelay, oneForZero(value)) }},
	{properties: []string{"management.endpoints.web.exposure.include"}, flag: "metrics",
		what: "`*` or a list that contains `prometheus`: enables metrics",
		use: func(s *nacosSettings, value string) error {
			s.Metrics = strings.Contains(value, "*") || strings.Contains(value, "prometheus")
			return nil
		}},
}

func setBool(to *bool, value string) (err error) {
	if *to, err = strconv.ParseBool(strings.ToLower(value)); err != nil {
		return fmt.Errorf("%q: must be true or false", value)
	}
	return nil
}

func setNot(to *bool, value string) error {
	err := setBool(to, value)
	*to = !*to
	return err
}

func setCount(to *int, value string) error {
	count, err := strconv.ParseInt(value, 10, 32)
	if err != nil || count <= 0 {
		return fmt.Errorf("%q: must be a positive integer", value)
	}
	*to = int(count)
	return nil
}

// oneForZero replaces a 0, which Nacos accepts, by the smallest value that the node's options can hold.
func oneForZero(value string) string {
	if value == "0" {
		return "1"
	}
	return value
}

func setMillis(to *time.Duration, value string) error {
	var millis int
	err := setCount(&millis, value)
	*to = time.Duration(millis) * time.Millisecond
	return err
}

// sources holds Nacos's settings. -D wins over the environment, and that over the file.
type sources struct {
	defined map[string]string
	path    string
	file    *properties.Properties
}

// readSources extracts the -D options from a command line and from the Docker image's JAVA_OPT. It returns the other
// arguments.
func readSources(arguments []string) (from sources, rest []string) {
	from = sources{defined: map[string]string{}, file: properties.NewProperties()}
	define := func(argument string) bool {
		name, value, assigned := strings.Cut(argument, "=")
		name, defines := strings.CutPrefix(name, "-D")
		if defines && assigned {
			from.defined[name] = value
		}
		return defines && assigned
	}
	for _, argument := range strings.Fields(os.Getenv("JAVA_OPT")) {
		define(argument)
	}
	return from, slices.DeleteFunc(slices.Clone(arguments), define)
}

// maxConfigBytes limits an application.properties.
const maxConfigBytes = 1 << 20

// readFile reads an application.properties.
func (from *sources) readFile(path string) error {
	content, err := text.ReadAtMost(path, maxConfigBytes)
	if err != nil {
		return fmt.Errorf("--config: %w", err)
	}
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	if from.file, err = loader.LoadBytes(content); err != nil {
		return fmt.Errorf("--config: %s: %w; each line must be name=value", path, err)
	}
	from.path = path
	return nil
}

// variablesOf returns the environment variables that Spring accepts for a property.
func variablesOf(property string) []string {
	upper := strings.ToUpper(strings.ReplaceAll(property, ".", "_"))
	return []string{property, strings.ReplaceAll(upper, "-", "_"), strings.ReplaceAll(upper, "-", "")}
}

// variable returns an environment variable. It ignores Kubernetes service links, such as
// SERVER_PORT=tcp://192.0.2.1:80.
func variable(name string) string {
	value := os.Getenv(name)
	if strings.HasPrefix(value, "tcp://") || strings.HasPrefix(value, "udp://") {
		return ""
	}
	return value
}

// find returns a setting's value and source. where is "" if it is not set.
func (from sources) find(setting nacosSetting) (value, where string) {
	for _, name := range setting.properties {
		if value, found := from.defined[name]; found {
			return value, "-D" + name
		}
	}
	variables := slices.Clone(setting.variables)
	for _, name := range setting.properties {
		variables = append(variables, variablesOf(name)...)
	}
	for _, name := range variables {
		if value := variable(name); value != "" {
			return value, name
		}
	}
	for _, name := range setting.properties {
		if value, found := from.file.Get(name); found {
			return value, from.path + ": " + name
		}
	}
	return "", ""
}

// lookup returns the value of a placeholder.
func (from sources) lookup(name string) (value string, found bool) {
	value, where := from.find(nacosSetting{properties: []string{name}})
	return value, where != ""
}

// apply applies the settings that no flag overrides.
func (from sources) apply(s *settings, flagged map[string]bool) error {
	said := nacosSettings{settings: s}
	for _, setting := range nacosTable {
		value, where := from.find(setting)
		if where == "" || flagged[setting.flag] || setting.flag == "members" && flagged["members-file"] {
			continue
		}
		value, err := text.ExpandPlaceholders(value, from.lookup)
		if err == nil && (value != "" || setting.blank) {
			err = setting.use(&said, value)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", where, err)
		}
	}
	return said.finish(flagged)
}

// finish derives the options that depend on several settings.
func (said *nacosSettings) finish(flagged map[string]bool) error {
	s := said.settings
	if said.host != "" || said.port != "" {
		host, port, err := net.SplitHostPort(node.DefaultAddress)
		if err != nil {
			return err
		}
		s.Address = net.JoinHostPort(cmp.Or(said.host, host), cmp.Or(said.port, port))
	}
	if !flagged["listen"] {
		s.Listen = said.listen
		if said.host != "" && s.Listen == "" {
			s.Listen = "0.0.0.0"
		}
	}
	if said.members != "" && !said.alone {
		s.Members = strings.Fields(said.members)
	}
	if said.auth {
		if said.accounts.SecretKey == "" || said.accounts.Identity.Value == "" {
			return errors.New("nacos.core.auth.enabled is true, so nacos.core.auth.plugin.nacos.token.secret.key, " +
				"nacos.core.auth.server.identity.key and .value must be set too (NACOS_AUTH_TOKEN, " +
				"NACOS_AUTH_IDENTITY_KEY, NACOS_AUTH_IDENTITY_VALUE)")
		}
		if _, err := auth.New(said.accounts, auth.NewDirectory()); err != nil {
			return fmt.Errorf("nacos.core.auth: %w", err)
		}
		s.Accounts = &said.accounts
	}
	return nil
}

// kubernetes matches the other variables that Kubernetes sets for a service called nacos, or nacos-something.
var kubernetes = regexp.MustCompile(`_SERVICE_(HOST|PORT)|_PORT_\d+_(TCP|UDP)`)

// unused returns the sorted names of ignored properties, -D options and NACOS_… variables.
func (from sources) unused() (names []string) {
	known := map[string]bool{}
	for _, setting := range nacosTable {
		for _, name := range setting.variables {
			known[name] = true
		}
		for _, name := range setting.properties {
			for _, name := range variablesOf(name) {
				known[name] = true
			}
		}
	}
	for _, assigned := range os.Environ() {
		name, _, _ := strings.Cut(assigned, "=")
		if strings.HasPrefix(name, "NACOS_") && variable(name) != "" && !kubernetes.MatchString(name) {
			names = append(names, name)
		}
	}
	names = slices.AppendSeq(append(names, from.file.Keys()...), maps.Keys(from.defined))
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return known[name] })
}
