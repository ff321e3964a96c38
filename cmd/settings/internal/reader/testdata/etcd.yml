# A production member. Each value with HUSH in it must never be shown or passed on.
name: 'HUSH'
data-dir: /var/lib/HUSH
wal-dir:
listen-client-urls: https://HUSH:2379
initial-cluster: a=https://HUSH-1:2380,b=https://HUSH-2:2380,b=https://HUSH-4:2380,c=https://HUSH-3:2380
discovery: https://HUSH.example
force-new-cluster: true
client-transport-security:
  key-file: /HUSH.pem
  client-cert-auth: true
auth-token: jwt,priv-key=/HUSH.pem
log-outputs: [/var/log/HUSH]

heartbeat-interval: 300
election-timeout: 3000   # milliseconds
grpc-keepalive-timeout: 20000000000
auto-compaction-retention: "1"
snapshot-count: "{{ snapshots }}"
pre-votes: false
