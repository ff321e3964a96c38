package rnacos

import (
	"regexp"

	"muster/registries"
	"muster/registries/internal/manual"
)

const envFile = "env-file"

// file describes the file of --env-file.
var file = &registries.SettingsFile{
	Usual: ".env", Syntaxes: []registries.Syntax{registries.Environment},
	Safe: []string{
		healthTimeout, instanceTimeout, grpcTimeout, persistMetadata, "RNACOS_RAFT_SNAPSHOT_LOG_SIZE",
		"RNACOS_HTTP_WORKERS",
	},
	Replaced: manual.Ignoring(map[string]string{
		manual.Addresses: "RNACOS_SDK_HOST RNACOS_HTTP_* RNACOS_GRPC_PORT RNACOS_RAFT_*",
		manual.Storage:   "RNACOS_DATA_DIR RNACOS_CONFIG_DB_* RNACOS_BACKUP_* " + envFile,
		manual.Logins: `RNACOS_CONSOLE_* RNACOS_API_LOGIN_* RNACOS_ENABLE_* RNACOS_CLUSTER_TOKEN RNACOS_INIT_ADMIN_*
			RNACOS_LDAP_* RNACOS_OAUTH2_*`,
		manual.Logs: "RUST_LOG RNACOS_METRICS_* RNACOS_ENABLE_METRICS",
	}),
	Unused: map[string]string{probeInterval: madeUpAddresses},
	Interpret: func(given registries.Given) registries.Taken {
		namesFile := given.Name == "e" || given.Name == envFile
		if given.Source == registries.FromFlag && namesFile {
			return registries.Taken{Name: envFile, Value: given.Value}
		}
		return manual.OtherVariable(given)
	},
	Launch: registries.Launch{
		Names: []string{"rnacos"}, Program: regexp.MustCompile(`(^|/)rnacos(\.exe)?$`),
		FileOptions: []string{envFile}, DefaultFiles: []string{".env"},
		Images: []registries.Image{{
			Repository: regexp.MustCompile(`^qingpan/rnacos$`), Source: "github.com/nacos-group/r-nacos, Dockerfile",
			Entrypoint: "/usr/bin/rnacos", Folder: "/io",
		}},
	},
}
