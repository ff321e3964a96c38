# A sweep on Kubernetes 1.33 or later: one pod keeps the queue and the reports, and an Indexed Job runs the seeds.
# Push the image that docs/install.md builds, name it in both Jobs, and then:
#
#   kubectl create secret generic muster-sweep --from-literal=password="$(openssl rand -hex 16)"
#   kubectl apply -f kubernetes.yaml
#   kubectl logs -f job/muster-sweep
#
# The reports are in the volume's sweep folder. To continue with more seeds, delete both Jobs and apply again.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: muster-sweep
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 5Gi}
---
apiVersion: v1
kind: Service
metadata:
  name: muster-sweep
spec:
  selector: {app: muster-sweep}
  ports:
    - port: 4222
---
apiVersion: batch/v1
kind: Job
metadata:
  name: muster-sweep
spec:
  backoffLimit: 3 # a new pod resumes where the last one stopped
  podFailurePolicy:
    rules:
      - action: Ignore # an eviction does not count
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      - action: FailJob # an unexpected verdict: another pod would get the same result
        onExitCodes: {operator: In, values: [1]}
  template:
    metadata:
      labels: {app: muster-sweep}
    spec:
      restartPolicy: Never
      nodeSelector: {kubernetes.io/arch: amd64} # all pods must run the same build
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532}
      containers:
        - name: sweep
          image: registry.example.com/muster:VERSION
          args: [sweep, leader-isolated, --seeds=100000, --jobs=0, "--listen=0.0.0.0:4222"]
          env:
            - name: MUSTER_QUEUE_PASSWORD
              valueFrom:
                secretKeyRef: {name: muster-sweep, key: password}
          resources:
            requests: {cpu: 500m, memory: 2Gi}
          volumeMounts:
            - {name: work, mountPath: /work}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: work
          persistentVolumeClaim: {claimName: muster-sweep}
        - {name: tmp, emptyDir: {}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: muster-workers
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 20
  backoffLimitPerIndex: 3 # a worker that keeps failing does not end the others
  successPolicy: # a worker succeeds only when the sweep is over: those that still wait for a node are not needed
    rules:
      - succeededCount: 1
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
  template:
    spec:
      restartPolicy: Never
      nodeSelector: {kubernetes.io/arch: amd64}
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532}
      containers:
        - name: worker
          image: registry.example.com/muster:VERSION
          args: [worker, --wait=1h, --jobs=4] # one job per requested CPU; the default is all of the node's CPUs
          env:
            - name: PASSWORD
              valueFrom:
                secretKeyRef: {name: muster-sweep, key: password}
            - name: MUSTER_QUEUE
              value: nats://muster:$(PASSWORD)@muster-sweep:4222
          resources:
            requests: {cpu: "4", memory: 4Gi}
          volumeMounts:
            - {name: work, mountPath: /work}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: work, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
