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
  # A unit with Restart=always would be back at once. So a drop-in, which a reboot removes, keeps systemd from starting
  # it until the undo. ssh joins its arguments into one script for the node's shell.
  kill:
    run: [ssh, -oBatchMode=yes, "{host}",
      &hold 'set -e; hold=/run/systemd/system/etcd.service.d/zz-muster.conf; sudo mkdir -p ${hold%/*};
        printf "%s\n" "[Unit]" "ConditionPathExists=!$hold" "[Service]" Restart=no | sudo tee $hold;
        sudo systemctl daemon-reload;',
      sudo, systemctl, kill, --signal=SIGKILL, etcd]
    undo: &start [ssh, -oBatchMode=yes, "{host}",
      'set -e; sudo rm -f /run/systemd/system/etcd.service.d/zz-muster.conf; sudo systemctl daemon-reload;',
      'sudo systemctl reset-failed etcd; sudo systemctl start --no-block etcd']
  terminate:
    run: [ssh, -oBatchMode=yes, "{host}", *hold, sudo, systemctl, stop, etcd]
    undo: *start
  pause:
    run: [ssh, -oBatchMode=yes, "{host}", sudo, systemctl, kill, --signal=SIGSTOP, etcd]
    undo: [ssh, -oBatchMode=yes, "{host}", sudo, systemctl, kill, --signal=SIGCONT, etcd]

  # A command with a peer runs once for each directed link. This one drops or rejects what the node sends to the peer.
  # A plain REJECT answers with ICMP, so TCP needs a rule of its own to get resets.
  #
  # An undo also runs after its fault's command has failed. So it removes only what that command adds, and succeeds if
  # there is nothing to remove.
  cut: &cut
    run: [ssh, -oBatchMode=yes, "{host}", set, -e, --, "{peer_host}", "{action}", ";",
      'add() { sudo iptables -w -I OUTPUT -m comment --comment muster "$@"; };',
      'add -d $1 -j $2;',
      'if [ $2 = REJECT ]; then add -d $1 -p tcp -j REJECT --reject-with tcp-reset; fi']
    undo: [ssh, -oBatchMode=yes, "{host}", set, -e, --, "{peer_host}", "{action}", ";",
      'sudo iptables -w -S OUTPUT;', # a failure of sudo must not look like a missing rule
      'remove() { set -- OUTPUT -m comment --comment muster "$@";',
      'if sudo iptables -w -C "$@"; then sudo iptables -w -D "$@"; fi; };',
      'remove -d $1 -j $2;',
      'if [ $2 = REJECT ]; then remove -d $1 -p tcp -j REJECT --reject-with tcp-reset; fi']
  isolate: *cut
  partition: *cut
  bridge: *cut

  # Each delayed link gets a class, whose number follows from the peer and the delay. All other packets pass. It fails
  # if eth0 has a root qdisc of yours, and the undo leaves that alone: it knows muster's by the handle.
  slow-link:
    run: [ssh, -oBatchMode=yes, "{host}", set, -e, --, "{peer_host}", "{delay_ms}ms", ";",
      &link 'sum=$(echo $1 $2 | cksum); n=$((${sum%% *} % 9999 + 1)); qdiscs=$(sudo tc qdisc show dev eth0);',
      'case $qdiscs in *"htb 6d75:"*) ;; *) sudo tc qdisc add dev eth0 root handle 6d75: htb ;; esac;',
      'sudo tc class replace dev eth0 parent 6d75: classid 6d75:$n htb rate 100gbit quantum 65536;',
      'sudo tc qdisc replace dev eth0 parent 6d75:$n netem delay $2;',
      'sudo tc filter add dev eth0 parent 6d75: pref $n protocol ip u32 match ip dst $1 flowid 6d75:$n']
    undo: [ssh, -oBatchMode=yes, "{host}", set, -e, --, "{peer_host}", "{delay_ms}ms", ";", *link,
      'case $qdiscs in *"htb 6d75:"*) ;; *) exit ;; esac;',
      'if sudo tc filter show dev eth0 parent 6d75: | grep "pref $n "; then',
      'sudo tc filter del dev eth0 parent 6d75: pref $n; fi;',
      'filters=$(sudo tc filter show dev eth0 parent 6d75:);',
      'if [ -z "$filters" ]; then sudo tc qdisc del dev eth0 root handle 6d75:; fi']
