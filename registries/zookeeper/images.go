package zookeeper

import (
	"regexp"
	"strings"

	"muster/registries"
	"muster/registries/internal/manual"
)

// images returns the images of ZooKeeper.
func images() []registries.Image {
	const java = "java $OPTIONS org.apache.zookeeper.server.quorum.QuorumPeerMain "
	// zkServer describes zkServer.sh, whose second argument may name another file.
	zkServer := func(file string) registries.Script {
		return registries.Script{
			Program: regexp.MustCompile(`(^|/)zkServer\.sh$`), Argument: regexp.MustCompile(`^start`),
			Runs: java + file + " $REST",
		}
	}
	jvmFlags := []string{"SERVER_JVMFLAGS", "JVMFLAGS"}
	const common = `ZOO_TICK_TIME=tickTime ZOO_INIT_LIMIT=initLimit ZOO_SYNC_LIMIT=syncLimit
		ZOO_MAX_CLIENT_CNXNS=maxClientCnxns `

	official := registries.Image{
		Repository: regexp.MustCompile(`^zookeeper$`), Source: "github.com/31z4/zookeeper-docker",
		Entrypoint: "/docker-entrypoint.sh", Command: "zkServer.sh start-foreground",
		Scripts: []registries.Script{
			{Program: regexp.MustCompile(`^/docker-entrypoint\.sh$`), Writes: true, Runs: "$@"},
			zkServer("${ZOOCFGDIR:-/conf}/${ZOOCFG:-zoo.cfg}"),
		},
		Options: jvmFlags, File: "${ZOO_CONF_DIR:-/conf}/zoo.cfg", WritesFile: true,
		Settings: manual.Pairs(common + `ZOO_AUTOPURGE_PURGEINTERVAL=autopurge.purgeInterval
			ZOO_AUTOPURGE_SNAPRETAINCOUNT=autopurge.snapRetainCount`),
		Defaults: manual.Pairs("tickTime=2000 initLimit=5 syncLimit=2"),
		Texts:    map[string]registries.Syntax{"ZOO_CFG_EXTRA": registries.Properties},
	}

	const bitnamiFile = "/opt/bitnami/zookeeper/conf/zoo.cfg"
	bitnami := manual.Bitnami("zookeeper",
		registries.Script{Runs: "zkServer.sh start-foreground $@"}, zkServer(bitnamiFile))
	bitnami.Options = jvmFlags
	bitnami.File = bitnamiFile
	bitnami.WritesFile = true
	bitnami.Settings = manual.Pairs(common + `ZOO_MAX_SESSION_TIMEOUT=maxSessionTimeout ZOO_MAX_CNXNS=maxCnxns
		ZOO_SNAPCOUNT=snapCount ZOO_PRE_ALLOC_SIZE=preAllocSize ZOO_AUTOPURGE_INTERVAL=autopurge.purgeInterval
		ZOO_AUTOPURGE_RETAIN_COUNT=autopurge.snapRetainCount`)
	bitnami.Defaults = manual.Pairs("tickTime=2000 initLimit=10 syncLimit=5 maxSessionTimeout=40000")
	bitnami.SettingOf = func(variable string) string {
		if key, isKey := strings.CutPrefix(variable, "ZOO_CFG_"); isKey {
			return strings.ReplaceAll(key, "_", ".")
		}
		return ""
	}

	const confluentFile = "/etc/kafka/zookeeper.properties"
	confluent := registries.Image{
		Repository: regexp.MustCompile(`^(confluentinc/)?cp-zookeeper$`),
		Source:     "github.com/confluentinc/kafka-images, zookeeper", Command: "/etc/confluent/docker/run",
		Scripts: []registries.Script{
			{Program: regexp.MustCompile(`^/etc/confluent/docker/run$`), Writes: true, Runs: java + confluentFile},
			{Program: regexp.MustCompile(`(^|/)zookeeper-server-start$`), Runs: java + "$@"},
		},
		Options: []string{"KAFKA_OPTS"}, File: confluentFile, ShipsFile: true,
		Settings: manual.Pairs(`ZOOKEEPER_TICK_TIME=tickTime ZOOKEEPER_INIT_LIMIT=initLimit
			ZOOKEEPER_SYNC_LIMIT=syncLimit ZOOKEEPER_MIN_SESSION_TIMEOUT=minSessionTimeout
			ZOOKEEPER_MAX_SESSION_TIMEOUT=maxSessionTimeout ZOOKEEPER_MAX_CLIENT_CNXNS=maxClientCnxns
			ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL=autopurge.purgeInterval ZOOKEEPER_SNAP_COUNT=snapCount
			ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT=autopurge.snapRetainCount ZOOKEEPER_PRE_ALLOC_SIZE=preAllocSize
			ZOOKEEPER_GLOBAL_OUTSTANDING_LIMIT=globalOutstandingLimit ZOOKEEPER_SYNC_ENABLED=syncEnabled
			ZOOKEEPER_LEADER_SERVES=leaderServes ZOOKEEPER_CNX_TIMEOUT=cnxTimeout ZOOKEEPER_FORCE_SYNC=forceSync`),
	}
	return []registries.Image{official, bitnami, confluent}
}
