package zookeeper

import (
	"regexp"
	"slices"
	"strings"

	"muster/registries"
	"muster/registries/internal/manual"
)

// onlyInFile names the settings that are not also system properties.
var onlyInFile = strings.Fields(`tickTime initLimit syncLimit connectToLearnerMasterLimit minSessionTimeout
	maxSessionTimeout syncEnabled autopurge.snapRetainCount autopurge.purgeInterval localSessionsEnabled
	localSessionsUpgradingEnabled`)

const connectionLimit, maxBuffer = "maxClientCnxns", "jute.maxbuffer"

// file describes zoo.cfg.
var file = &registries.SettingsFile{
	Usual: "zoo.cfg", Syntaxes: []registries.Syntax{registries.Properties},
	Safe: slices.Concat(
		slices.DeleteFunc(slices.Clone(known.Names), func(name string) bool { return name == connectionLimit }),
		strings.Fields(`quorumCnxnTimeoutMs snapSizeLimitInKb commitLogCount snapshotSizeFactor maxCnxns
			fastleader.minNotificationInterval fastleader.maxNotificationInterval localSessionsEnabled
			localSessionsUpgradingEnabled flushDelay maxBatchSize`)),
	Replaced: manual.Ignoring(map[string]string{
		manual.Addresses: `clientPort* server.* group.* weight.* peerType dynamicConfigFile standaloneEnabled
			reconfigEnabled quorumListenOnAllIPs observerMasterPort electionAlg admin.* ZOO_MY_ID ZOO_SERVER*
			ZOO_PORT* ZOOKEEPER_SERVER* ZOOKEEPER_CLIENT_PORT`,
		manual.Storage: "dataDir dataLogDir",
		manual.Logins: `secureClientPort* ssl* portUnification client.portUnification serverCnxnFactory authProvider.*
			requireClientAuthScheme quorum.auth.* kerberos.* jaasLoginRenew skipACL superUser
			sessionRequireClientSASLAuth DigestAuthenticationProvider.* enforce.auth.*`,
		manual.Logs: "4lw.* metricsProvider.* audit.*",
	}),
	Unused: map[string]string{connectionLimit: manual.SharedAddress},
	Words:  []string{"yes", "no"}, Interpret: interpret, Launch: launch,
	Members: func(settings map[string]string) (voters int) {
		for name, value := range settings {
			if strings.HasPrefix(name, "server.") && !strings.Contains(value, ":observer") {
				voters++
			}
		}
		return voters
	},
}

var launch = registries.Launch{
	Names:   []string{"zookeeper", "zk", "zoo"},
	Program: regexp.MustCompile(`(^|[/.])(zkServer\.sh|zookeeper-server-start(\.sh)?|QuorumPeerMain)$`),
	Tools:   regexp.MustCompile(`(^|/)(zkCli\.sh|zookeeper-shell(\.sh)?|status|stop)$`),
	Serves: func(settings map[string]string) bool {
		return settings["ZOO_MY_ID"]+settings["ZOO_SERVER_ID"]+settings["ZOOKEEPER_CLIENT_PORT"] != ""
	},
	Java: true, Files: regexp.MustCompile(`/(zoo\.cfg|zookeeper\.properties)$`), FileWins: true,
	AlwaysHasFile: true, FileArgument: regexp.MustCompile(`^[^-].*\.(cfg|properties)$`),
	Images: []registries.Image{
		{
			Repository: regexp.MustCompile(`bitnami.*/zookeeper$`), WritesFile: true, Options: jvmFlags,
			Settings: manual.Pairs(imageSettings + ` ZOO_MAX_SESSION_TIMEOUT=maxSessionTimeout ZOO_MAX_CNXNS=maxCnxns
				ZOO_SNAPCOUNT=snapCount ZOO_PRE_ALLOC_SIZE=preAllocSize ZOO_AUTOPURGE_INTERVAL=autopurge.purgeInterval
				ZOO_AUTOPURGE_RETAIN_COUNT=autopurge.snapRetainCount`),
			Defaults: manual.Pairs("tickTime=2000 initLimit=10 syncLimit=5 maxSessionTimeout=40000"),
			File:     "/opt/bitnami/zookeeper/conf/zoo.cfg",
		},
		{
			Repository: regexp.MustCompile(`(^|^docker\.io/|library/)zookeeper$`), WritesFile: true, Options: jvmFlags,
			Settings: manual.Pairs(imageSettings + ` ZOO_AUTOPURGE_PURGEINTERVAL=autopurge.purgeInterval
				ZOO_AUTOPURGE_SNAPRETAINCOUNT=autopurge.snapRetainCount`),
			Defaults: manual.Pairs("tickTime=2000 initLimit=5 syncLimit=2"),
			Texts:    map[string]registries.Syntax{"ZOO_CFG_EXTRA": registries.Properties},
			File:     "/conf/zoo.cfg",
		},
		{
			Repository: regexp.MustCompile(`/cp-zookeeper$`), Options: []string{"KAFKA_OPTS"},
			File: "/etc/kafka/zookeeper.properties",
			Settings: manual.Pairs(`ZOOKEEPER_TICK_TIME=tickTime ZOOKEEPER_INIT_LIMIT=initLimit
				ZOOKEEPER_SYNC_LIMIT=syncLimit ZOOKEEPER_MIN_SESSION_TIMEOUT=minSessionTimeout
				ZOOKEEPER_MAX_SESSION_TIMEOUT=maxSessionTimeout ZOOKEEPER_MAX_CLIENT_CNXNS=maxClientCnxns
				ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL=autopurge.purgeInterval
				ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT=autopurge.snapRetainCount`),
		},
	},
	Chart: manual.Pairs(`tickTime=tickTime initLimit=initLimit syncLimit=syncLimit maxSessionTimeout=maxSessionTimeout
		maxClientCnxns=maxClientCnxns preAllocSize=preAllocSize snapCount=snapCount autopurge.*=autopurge.*`),
}

// imageSettings are the variables that the official image and Bitnami's have in common.
const imageSettings = `ZOO_TICK_TIME=tickTime ZOO_INIT_LIMIT=initLimit ZOO_SYNC_LIMIT=syncLimit
	ZOO_MAX_CLIENT_CNXNS=maxClientCnxns`

// jvmFlags are the variables that zkServer.sh passes to Java.
var jvmFlags = []string{"SERVER_JVMFLAGS", "JVMFLAGS"}

// interpret is a registries.SettingsFile.Interpret. ZooKeeper turns each key of its file that it does not read itself
// into the property zookeeper.KEY.
func interpret(given registries.Given) registries.Taken {
	name, prefixed := strings.CutPrefix(given.Name, "zookeeper.")
	taken := registries.Taken{Name: name, Value: given.Value}
	switch isProperty := given.Source == registries.FromProperty; {
	case given.Source == registries.FromVariable:
		return manual.OtherVariable(given)
	case given.Source == registries.FromFlag:
		taken.Name = ""
	case given.Name == maxBuffer && isProperty:
	case name == maxBuffer:
		taken.Ignored = "ZooKeeper reads it only as Java's option -D" + maxBuffer
	case isProperty && slices.Contains(onlyInFile, name):
		taken.Ignored = "ZooKeeper reads it only from its file"
	case isProperty != prefixed:
		taken.Ignored = "ZooKeeper needs the prefix zookeeper. in Java's options, and none in its file"
	}
	return taken
}
