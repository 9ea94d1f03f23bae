# redoubt in the cluster (docs/kubernetes.md). Its log has the events of your deployments; the screen opens with
#
#   kubectl exec -it deploy/redoubt -- redoubt --no-keep-writes sentinel:26379
#
# Keep --no-keep-writes if an operator manages the servers: it can mistake a reader of the replication stream for a replica.
# Adapt the names of the image, the Service and the Secret.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redoubt
spec:
  replicas: 1
  selector:
    matchLabels:
      app: redoubt
  template:
    metadata:
      labels:
        app: redoubt
    spec:
      automountServiceAccountToken: false
      containers:
        - name: redoubt
          image: registry.example/redoubt:2.1.0
          args: [--no-keep-writes, --events, --format, json, "sentinel:26379"]
          env:
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: redis
                  key: password
            - name: REDOUBT_SENTINEL_AUTH
              valueFrom:
                secretKeyRef:
                  name: redis
                  key: sentinel-password
          resources:
            requests:
              cpu: 20m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            capabilities:
              drop: [ALL]
