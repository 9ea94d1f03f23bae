# Adds both hooks of `roll-hook` to the StatefulSet of a Sentinel set's servers, in place of pre-stop.yaml:
#
#   kubectl patch statefulset redis --patch-file roll-hook.yaml
#
# Names of the container, the Sentinels and the secret are yours. For the Sentinels' own StatefulSet or a cluster, change
# REDIS_ADDRESS and TARGETS. The image needs redoubt and the script `roll-hook`, as pre-stop.yaml shows.
#
# A pod is ready only when the others reach it. So the headless service needs `publishNotReadyAddresses: true`, and a set that
# starts from nothing needs `podManagementPolicy: Parallel`. Servers under Sentinels must announce their pod's name: an
# address that changes stays in the Sentinels' lists as a replica that is down.
spec:
  template:
    spec:
      # Twice HOOK_SECONDS, the move, and what the server needs to save and stop.
      terminationGracePeriodSeconds: 210
      containers:
        - name: redis
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: REDIS_ADDRESS
              value: $(POD_NAME).redis:6379
            - name: TARGETS
              value: sentinel-0.sentinel:26379 sentinel-1.sentinel:26379 sentinel-2.sentinel:26379
            - name: HOOK_SECONDS
              value: "60"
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
          startupProbe:
            exec:
              command: [roll-hook, ready]
            timeoutSeconds: 20
            periodSeconds: 10
            # After so many failures Kubernetes kills the container, also in the middle of a sync: here after a day.
            failureThreshold: 8640
          lifecycle:
            preStop:
              exec:
                command: [sh, -c, "if (: >/proc/1/fd/1) 2>/dev/null; then exec roll-hook stop >/proc/1/fd/1 2>&1; fi; exec roll-hook stop"]
