# Faults for an etcd StatefulSet named etcd, in the namespace registry. See docs/your-cluster.md.
#
#   muster live leader-killed --registry etcd --commands examples/commands/kubernetes.yaml --dry-run \
#     --target etcd-0.etcd.registry:2379,etcd-1.etcd.registry:2379,etcd-2.etcd.registry:2379
#
# Run muster in a pod, or give each pod a Service: kubectl port-forward exits when its pod is deleted. Each command
# names its context, because an undo may run later, from another shell.
nodes:
  - {address: "etcd-0.etcd.registry:2379", name: etcd-0}
  - {address: "etcd-1.etcd.registry:2379", name: etcd-1}
  - {address: "etcd-2.etcd.registry:2379", name: etcd-2}

timeout: 3m

faults:
  # Deleting a pod sends SIGTERM first, whatever its grace period, and etcd then hands over its leadership. So this
  # sends SIGKILL from an ephemeral container. The pod needs shareProcessNamespace: true, because process 1 of a
  # container cannot be killed from within.
  #
  # Kubernetes starts the node again by itself, so the undo only waits. muster then waits until the node serves.
  kill:
    run: [kubectl, --context=staging, --namespace=registry, debug, "{node}", --image=busybox, --attach,
      --, killall, -KILL, etcd]
    undo: &recreated
      [kubectl, --context=staging, --namespace=registry, rollout, status, statefulset/etcd, --timeout=2m]
  terminate:
    run: [kubectl, --context=staging, --namespace=registry, delete, pod, "{node}"]
    undo: *recreated

  # This needs NetworkPolicies that close the peer port of pods with the label muster=isolated, in both directions, and
  # a network plugin that applies them to open connections.
  isolate:
    run: [kubectl, --context=staging, --namespace=registry, label, pod, "{node}", muster=isolated, --overwrite]
    undo: [kubectl, --context=staging, --namespace=registry, label, pod, "{node}", muster-]
