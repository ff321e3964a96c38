election-timeout: 3000
data-dir: /var/lib/etcd
