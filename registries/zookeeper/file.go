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
	Program: regexp.MustCompile(`(^|[/.])(zkServer\.sh|zookeeper-server-start(\.sh)?|QuorumPeerMain|ZooKeeperServerMain)$`),
	Tools:   regexp.MustCompile(`(^|/)(zkCli\.sh|zookeeper-shell(\.sh)?|status|stop)$`),
	Serves: func(settings map[string]string) bool {
		return settings["ZOO_MY_ID"]+settings["ZOO_SERVER_ID"]+settings["ZOOKEEPER_CLIENT_PORT"] != ""
	},
	Java: true, FileWins: true, AlwaysHasFile: true, DefaultFiles: []string{"zoo.cfg"},
	FileArgument: regexp.MustCompile(`^[^-].*\.(cfg|properties)$`), Images: images(),
	Chart: manual.Pairs(`tickTime=tickTime initLimit=initLimit syncLimit=syncLimit maxSessionTimeout=maxSessionTimeout
		maxClientCnxns=maxClientCnxns preAllocSize=preAllocSize snapCount=snapCount autopurge.*=autopurge.*`),
}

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
