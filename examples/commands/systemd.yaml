# Faults for three hosts that run etcd as a systemd unit. See docs/your-cluster.md.
#
#   muster live leader-isolated --registry etcd --commands examples/commands/systemd.yaml --dry-run \
#     --target 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379
#
# Commands have no terminal, so ssh and sudo must work without a prompt.
nodes:
  - address: 10.0.0.1:2379
  - address: 10.0.0.2:2379
  - address: 10.0.0.3:2379

timeout: 2m

faults:
  # With Restart=on-failure, systemd starts the unit again before the undo does.
  kill:
    run: [ssh, -oBatchMode=yes, "{host}", sudo, systemctl, kill, --signal=SIGKILL, etcd]
    undo: &start [ssh, -oBatchMode=yes, "{host}", sudo, systemctl, start, --no-block, etcd]
  terminate:
    run: [ssh, -oBatchMode=yes, "{host}", sudo, systemctl, stop, etcd]
    undo: *start
  pause:
    run: [ssh, -oBatchMode=yes, "{host}", sudo, systemctl, kill, --signal=SIGSTOP, etcd]
    undo: [ssh, -oBatchMode=yes, "{host}", sudo, systemctl, kill, --signal=SIGCONT, etcd]

  # A command with a peer runs once for each directed link. This one drops what the node sends to the peer.
  cut: &cut
    run: [ssh, -oBatchMode=yes, "{host}", sudo, iptables, -w, -I, OUTPUT, -d, "{peer_host}", -j, "{action}"]
    undo: [ssh, -oBatchMode=yes, "{host}", sudo, iptables, -w, -D, OUTPUT, -d, "{peer_host}", -j, "{action}"]
  isolate: *cut
  partition: *cut
  bridge: *cut

  # This delays all that the node sends, also to the clients.
  slow-link:
    run: [ssh, -oBatchMode=yes, "{host}", sudo, tc, qdisc, add, dev, eth0, root, netem, delay, "{delay_ms}ms"]
    undo: [ssh, -oBatchMode=yes, "{host}", sudo, tc, qdisc, del, dev, eth0, root]
