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
  # Kubernetes replaces a container that exits and a pod that is deleted. So these commands hold the node down by giving
  # its container an image that cannot be pulled. The undo restores the image of the StatefulSet.
  #
  # Kubernetes answers a new image with SIGTERM, and etcd then hands over its leadership. So a kill freezes the process
  # for the moment in which the image changes. The signals come from an ephemeral container. That must run beforehand,
  # because the kubelet starts none while it waits for etcd to stop, which takes the whole grace period of 30 s. The pod
  # needs shareProcessNamespace: true, because process 1 of a container takes no such signal from within.
  kill:
    run: [sh, -ec, 'k="kubectl --context=staging --namespace=registry"; helper=muster-$(date +%s);
      $k debug $1 --image=busybox --container=$helper -- sleep 300;
      until $k exec $1 --container=$helper -- true; do sleep 1; done;
      $k exec $1 --container=$helper -- killall -STOP etcd;
      $k set image pod/$1 etcd=muster.invalid/down;
      $k exec $1 --container=$helper -- killall -KILL etcd', sh, "{node}"]
    undo: [sh, -ec, &restore 'k="kubectl --context=staging --namespace=registry";
      image="spec.containers[?(@.name==\"etcd\")].image";
      present=$($k get pod/$1 -o "jsonpath={.$image}");
      usual=$($k get statefulset/etcd -o "jsonpath={.spec.template.$image}");
      if [ "$present" = muster.invalid/down ]; then $k set image pod/$1 etcd=$usual;
      elif [ $2 = frozen ]; then $k debug $1 --image=busybox --attach -- killall -CONT etcd; fi', sh, "{node}", frozen]
  terminate:
    run: [sh, -ec, 'k="kubectl --context=staging --namespace=registry";
      $k set image pod/$1 etcd=muster.invalid/down;
      $k wait pod/$1 --for=condition=Ready=false --timeout=2m', sh, "{node}"]
    undo: [sh, -ec, *restore, sh, "{node}", running]

  # This needs NetworkPolicies that close the peer port of pods with the label muster=isolated, in both directions, and
  # a network plugin that applies them to open connections.
  isolate:
    run: [kubectl, --context=staging, --namespace=registry, label, pod, "{node}", muster=isolated, --overwrite]
    undo: [kubectl, --context=staging, --namespace=registry, label, pod, "{node}", muster-]
