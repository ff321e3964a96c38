# A production server. Each value with HUSH in it must never be shown or passed on.
datacenter = "HUSH"
"server" = true
bootstrap_expect = 3
bind_addr = "{{ GetPrivateIP }}"
retry_join = ["provider=aws tag_key=HUSH secret_access_key=HUSH"]
data_dir = "/opt/HUSH"
encrypt = "HUSH"
acl { enabled = true, tokens { agent = "HUSH" } }
node_meta { HUSH = "HUSH" }
enable_script_checks = true
watches = [{ type = "services", args = ["/HUSH"] }]
check { name = "HUSH", args = ["/HUSH"], interval = "1s" }
ui_config { enabled = true }

/* Timing */
performance { raft_multiplier = 2 }
autopilot = [{ cleanup_dead_servers = false }]
gossip_lan = {
  probe_interval = "2s" // slower than usual
}
limits { http_max_conns_per_client = 400 }
