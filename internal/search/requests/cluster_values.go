package requests

// switches are the entries of the operator's switches, each with values for it.
var switches = [][]string{
	{"defaultInstanceEphemeral", "false"}, {"disableAddIP", "true"}, {"lightBeatEnabled", "false"},
	{"pushEnabled", "false"}, {"clientBeatInterval", "7000", "0", "-1"}, {"pushCacheMillis", "20000", "10000", "9999"},
	{"defaultCacheMillis", "5000", "1000", "999"}, {"distroThreshold", "0.5", "0"}, {"check", "false"},
	{"limitedUrlMap", "/nacos/v1/ns/instance:503", "/nacos/v1/ns/service:99"}, {"masters", "a,b"},
	{"pushVersion", "java:2.0.0", "go:1.0.0", "c"}, {"tcpHealthParams", `{"max":6000,"min":2000,"factor":0.5}`, "{}"},
	{"overriddenServerStatus", "READ_ONLY", "WRITE_ONLY", "DOWN", "null"}, {"none", "1"},
}

// moreValues add to values in a Cluster's sequences. The timeouts in metadata must end in one of unsettledAges.
var moreValues = map[string][]string{
	"metadata": {
		`{"version":"2"}`, `{"a":"x"}`, `{"c":"d","version":"3"}`, `{"a.b":"","1":"2"}`,
		`{"preserved.heart.beat.interval":"7000"}`, `{"preserved.instance.id.generator":"simple"}`,
		`{"preserved.heart.beat.timeout":"30000","preserved.ip.delete.timeout":"60000"}`,
	},
	"weight":           {"0.5", "0.005", "10000", "10001", "-1"},
	"protectThreshold": {"0.3", "0.5", "1.5", "-1"},
	"pageNo":           {"1", "2", "3", "0"}, "pageSize": {"1", "2", "2", "0"},
	"namespaceName": {"mall"}, "namespaceShowName": {"mall"}, "namespaceDesc": {"stock"},
	"clusters": {"c1,c2", "c1,DEFAULT"}, "checkPort": {"8081"}, "onlyStatus": {"false"},
	"read": {"linearizable", "local"}, "heartBeat": {"true", "false"}, "ignoreEmptyService": {"true", "false"},
	"detail": {"true", "false"}, "reset": {"true", "false"}, "debug": {"false"}, "count": {"0", "1"},
	"redirectAddress": {"10.0.0.2:8848"}, "entry": {"none"}, "value": {"1"}, "connectionId": {"${conn:a}"},
	"selector": {
		`{"type":"label"}`, `{"type":"label","expression":"INSTANCE.metadata.version = '1'"}`,
		`{"type":"label","expression":"CONSUMER.label.a = PROVIDER.label.a & CONSUMER.label.c = PROVIDER.label.c"}`,
	},
	"udpPort": {"${port:" + udpSocket + "}"},
}

// udpSocket names the socket at which a sequence receives pushes, as a 1.x client does.
const udpSocket = "u"

// agents are the clients that subscribe over UDP.
var agents = []string{
	"Nacos-Java-Client:v1.4.1", "Nacos-Java-Client:v1.4.1", "Nacos-Go-Client:v1.1.5", "Nacos-Java-Client:v0.2.0",
}

// oddHeaders are headers that any request of a Cluster's sequences may occasionally get.
var oddHeaders = []map[string]string{
	{"Accept": "text/html"}, {"Accept": "application/json"}, {"Accept": "application/xml"},
	{"Origin": "http://shop.example"}, {"User-Agent": "Nacos-Java-Client:v1.4.1"},
	{"Client-Version": "Nacos-Java-Client:v0.2.0"},
}
