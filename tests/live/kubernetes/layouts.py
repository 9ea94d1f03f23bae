"""layouts.py LAYOUT: prints the pods, Services and Secrets that a chart or an operator creates for "cache".

Names, labels, ports and variables are those of the rendered charts, or of the operators'
sources. The passwords come from the environment.

The fixtures were compared with the pods that helm and kube-controller-manager create from Bitnami's redis 23.1.1
(also with TLS), valkey 4.0.2, redis-cluster 13.0.5 and valkey-cluster 3.0.25, redis-ha 4.39.0, the official Valkey
chart 0.11.0, and the HA manifest of Argo CD 3.6.0.
"""
import json
import os
import sys

K = "app.kubernetes.io/"
POD_NAME = "statefulset.kubernetes.io/pod-name"


def item(kind, name, labels=None, **rest):
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "labels": labels}, **rest}


def secret(name, key, variable="PASSWORD"):
    return item("Secret", name, stringData={key: os.environ[variable]})


def container(name, ports, **env):
    return {"name": name, "image": "none", "ports": [{"name": n, "containerPort": p} for n, p in ports.items()],
            "env": [{"name": n, "value": v} if isinstance(v, str) else
                    {"name": n, "valueFrom": {"secretKeyRef": {"name": v[0], "key": v[1]}}} for n, v in env.items()]}


def pods(prefix, labels, containers, count=3, **spec):
    return [item("Pod", f"{prefix}-{i}", {**labels, POD_NAME: f"{prefix}-{i}"},
                 spec={"nodeName": f"worker-{i}", "hostname": f"{prefix}-{i}", "containers": containers, **spec})
            for i in range(count)]


def service(name, selector, ports, **spec):
    return item("Service", name, spec={
        "selector": selector, "ports": [{"name": f"p{p}", "port": p, "targetPort": t} for p, t in ports.items()],
        **spec})


def bitnami():
    labels = {K + "name": "redis", K + "instance": "cache", K + "component": "node"}
    env = {"BITNAMI_DEBUG": "false", "REDIS_PASSWORD_FILE": "/opt/bitnami/redis/secrets/redis-password"}
    mounts = {"volumeMounts": [{"name": "redis-password", "mountPath": "/opt/bitnami/redis/secrets/"}]}
    containers = [{**container("redis", {"redis": 6379}, **env), **mounts},
                  {**container("sentinel", {"redis-sentinel": 26379}, **env), **mounts},
                  container("metrics", {"metrics": 9121})]
    return [secret("cache-redis", "redis-password"),
            service("cache-redis", labels, {6379: 6379, 26379: 26379}),
            service("cache-redis-master", {K + "name": "redis", K + "instance": "cache", "isMaster": "true"},
                    {6379: 6379}),
            *pods("cache-redis-node", labels, containers, subdomain="cache-redis-headless",
                  volumes=[{"name": "redis-password", "secret": {"secretName": "cache-redis"}}])]


def bitnami_pods(prefix, name, labels, server, count):
    directory = "/opt/bitnami/redis/secrets/"
    server["env"].append({"name": "REDIS_PASSWORD_FILE", "value": directory + "redis-password"})
    server["volumeMounts"] = [{"name": "redis-password", "mountPath": directory}]
    return pods(prefix, labels, [server], count, subdomain=name + "-headless",
                volumes=[{"name": "redis-password", "secret": {"secretName": name}}])


def bitnami_replication():
    def labels(component):
        return {K + "name": "redis", K + "instance": "cache", K + "component": component}

    def members(suffix, component, count):
        server = container("redis", {"redis": 6379}, BITNAMI_DEBUG="false")
        return bitnami_pods("cache-redis-" + suffix, "cache-redis", labels(component), server, count)

    return [secret("cache-redis", "redis-password"), service("cache-redis-master", labels("master"), {6379: "redis"}),
            *members("master", "master", 1), *members("replicas", "replica", 2)]


def bitnami_cluster():
    name = "cache-redis-cluster"
    server = container(name, {"tcp-redis": 6379, "tcp-redis-bus": 16379}, REDIS_AOF_ENABLED="yes")
    return [secret(name, "redis-password"),
            *bitnami_pods(name, name, {K + "name": "redis-cluster", K + "instance": "cache"}, server, 6)]


def valkey():
    name, labels = "cache-valkey", {K + "name": "valkey", K + "instance": "cache"}
    return [secret(name + "-auth", "default-password"), service(name, {**labels, POD_NAME: name + "-0"}, {6379: "tcp"}),
            *pods(name, labels, [container(name, {"tcp": 6379}, VALKEY_LOG_LEVEL="notice")],
                  subdomain=name + "-headless",
                  volumes=[{"name": "valkey-auth-secret", "secret": {"secretName": name + "-auth"}}])]


def argo_cd():
    name, password = "argocd-redis-ha", ("argocd-redis", "auth")
    containers = [container("redis", {"redis": 6379}, AUTH=password),
                  container("sentinel", {"sentinel": 26379}, AUTH=password), container("split-brain-fix", {})]
    return [secret(*password), service(name + "-haproxy", {K + "name": name + "-haproxy"}, {6379: "redis"}),
            *pods(name + "-server", {K + "name": name}, containers, subdomain=name)]


def redis_ha():
    name, labels = "cache-redis-ha", {"app": "redis-ha", "release": "cache"}
    proxy = {**labels, "app": "redis-ha-haproxy"}
    env = {"AUTH": (name, "auth"), "SENTINELAUTH": (name + "-sentinel", "sentinel-password")}
    containers = [container("redis", {"redis": 6379}, AUTH=env["AUTH"]),
                  container("sentinel", {"sentinel": 26379}, **env), container("split-brain-fix", {}, **env)]
    return [secret(*env["AUTH"]), secret(*env["SENTINELAUTH"], "SENTINEL_PASSWORD"),
            *(service(f"{name}-announce-{i}", {**labels, POD_NAME: f"{name}-server-{i}"},
                      {6379: "redis", 26379: "sentinel"}, clusterIP=f"10.96.0.1{i}", publishNotReadyAddresses=True)
              for i in range(3)),
            service(name + "-haproxy", proxy, {6379: "redis"}),
            *pods(name + "-haproxy", proxy, [container("haproxy", {"probe": 8888, "redis": 6379}, **env)], count=1),
            *pods(name + "-server", labels, containers, subdomain=name)]


def ot():
    labels, password = {"app": "cache", "redis_setup_type": "replication", "role": "replication"}, ("login", "word")
    server = container("cache", {}, SERVER_MODE="replication", REDIS_PORT="6379", REDIS_PASSWORD=password)
    return [secret(*password), service("cache-master", {**labels, "redis-role": "master"}, {6379: 6379}),
            *pods("cache", labels, [server], subdomain="cache-headless"),
            *pods("cache-s", {"app": "cache-s", "redis_setup_type": "sentinel", "role": "sentinel"},
                  [container("sentinel", {"sentinel": 26379}, MASTER_PASSWORD=password)])]


def spotahome():
    labels = {K + "name": "cache", K + "part-of": "redis-failover", K + "component": "redis"}
    server = container("redis", {"redis": 6379}, REDIS_PASSWORD=("login", "password"))
    return [secret("login", "password"),
            service("rfrm-cache", {**labels, "redisfailovers-role": "master"}, {6379: "redis"}),
            *pods("rfr-cache", labels, [server], subdomain="rfr-cache"),
            *pods("rfs-cache-5d9c7", {**labels, K + "component": "sentinel"},
                  [container("sentinel", {"sentinel": 26379})])]


def workers():
    return [item("Node", f"worker-{i}", {"topology.kubernetes.io/zone": f"zone-{i}"}) for i in range(3)]


json.dump({"apiVersion": "v1", "kind": "List", "items": globals()[sys.argv[1].replace("-", "_")]()}, sys.stdout)
