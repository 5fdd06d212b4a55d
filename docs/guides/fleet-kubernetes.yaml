# Workers for "picklock run --queue 0.0.0.0:4222", reachable as picklock-run. The image needs picklock
# and picklock-queue. Create the secret with: kubectl create secret generic picklock --from-literal=token=...
apiVersion: batch/v1
kind: Job
metadata:
  name: picklock-workers
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 20
  backoffLimitPerIndex: 100
  podFailurePolicy:
    rules:
      - action: Ignore # eviction is not a failure of the worker
        onPodConditions: [{type: DisruptionTarget}]
      - action: FailJob # wrong build, address, token or certificate: a retry would fail too
        onExitCodes: {containerName: worker, operator: In, values: [64, 70]}
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: worker
          image: picklock:latest
          command: [picklock, work, "nats://picklock-run:4222", --jobs, "4"]
          env:
            - name: PICKLOCK_TOKEN
              valueFrom: {secretKeyRef: {name: picklock, key: token}}
          resources:
            requests: {cpu: "4", memory: 1Gi}
