package push

import (
	"slices"
	"strconv"
	"strings"

	"muster/nodes/registry"
)

// javaAgent is the Java client's User-Agent, up to ":v" and the version.
const javaAgent = "Nacos-Java-Client"

// Takes reports whether the switches allow UDP pushes to a User-Agent (Nacos: UdpPushService.canEnablePush,
// ClientInfo).
func Takes(agent string, switches registry.Switches) bool {
	if !switches.PushEnabled {
		return false
	}
	for _, kind := range []struct{ prefix, minimum string }{
		{javaAgent, switches.PushJavaVersion}, {"Nacos-Go-Client", switches.PushGoVersion},
		{"Nacos-C-Client", switches.PushCVersion}, {"vip-client4cpp", switches.PushCVersion},
		{"Nacos-DNS", switches.PushPythonVersion}, {"Nacos-CSharp-Client", switches.PushCSharpVersion},
	} {
		if strings.HasPrefix(agent, kind.prefix) {
			return atLeast(agent, kind.minimum)
		}
	}
	return false
}

// KnowsGroups reports whether the agent is a Java client of 1.0.0 or later. Nacos 1.x sends such clients grouped names
// (InstanceController.doSrvIpxt).
func KnowsGroups(agent string) bool {
	return strings.HasPrefix(agent, javaAgent) && atLeast(agent, "1.0.0")
}

func atLeast(agent, version string) bool {
	_, stated, _ := strings.Cut(agent, ":v")
	numbers, minimum := versionOf(stated), versionOf(version)
	return slices.Compare(numbers[:], minimum[:]) >= 0
}

// versionOf returns the leading numbers of a version's first three parts (Jackson: VersionUtil.parseVersion).
func versionOf(text string) (numbers [3]int) {
	parts := strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune("-_./;:", c) })
	for i := range min(len(parts), len(numbers)) {
		digits := parts[i][:len(parts[i])-len(strings.TrimLeft(parts[i], "0123456789"))]
		numbers[i], _ = strconv.Atoi(digits) // 0 if there are no digits
	}
	return numbers
}
