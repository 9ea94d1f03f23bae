# A cluster of three masters and three replicas with a password; its ports are published to this machine only.
# docs/getting-started.md says how to start it and how to watch it from outside.
# This recipe is untested with a container engine; the tests run its commands in network namespaces.
# It omits min-replicas-to-write, because a newly promoted master would have no replica and refuse writes.
name: redis-cluster

x-node: &node
  image: redis:7
  user: redis
  restart: unless-stopped
  environment: &environment
    REDISCLI_AUTH: ${REDISCLI_AUTH:?the password of the nodes}
  command:
    - sh
    - -c
    - |
      cat >redis.conf <<END
      requirepass $$REDISCLI_AUTH
      masterauth $$REDISCLI_AUTH
      appendonly yes
      maxmemory 1gb
      latency-monitor-threshold 100
      repl-backlog-size 64mb
      cluster-enabled yes
      cluster-node-timeout 5000
      END
      exec redis-server redis.conf

services:
  node-1:
    <<: *node
    networks: {redis: {ipv4_address: 172.30.1.11}}
    ports: ["127.0.0.1:7001:6379"]
    volumes: ["node-1:/data"]
  node-2:
    <<: *node
    networks: {redis: {ipv4_address: 172.30.1.12}}
    ports: ["127.0.0.1:7002:6379"]
    volumes: ["node-2:/data"]
  node-3:
    <<: *node
    networks: {redis: {ipv4_address: 172.30.1.13}}
    ports: ["127.0.0.1:7003:6379"]
    volumes: ["node-3:/data"]
  node-4:
    <<: *node
    networks: {redis: {ipv4_address: 172.30.1.14}}
    ports: ["127.0.0.1:7004:6379"]
    volumes: ["node-4:/data"]
  node-5:
    <<: *node
    networks: {redis: {ipv4_address: 172.30.1.15}}
    ports: ["127.0.0.1:7005:6379"]
    volumes: ["node-5:/data"]
  node-6:
    <<: *node
    networks: {redis: {ipv4_address: 172.30.1.16}}
    ports: ["127.0.0.1:7006:6379"]
    volumes: ["node-6:/data"]
  # Makes a cluster of them, once.
  create:
    image: redis:7
    environment: *environment
    networks: [redis]
    depends_on: [node-1, node-2, node-3, node-4, node-5, node-6]
    command:
      - sh
      - -c
      - |
        nodes=$$(printf '172.30.1.%s:6379 ' 11 12 13 14 15 16)
        for node in $$nodes; do
          until redis-cli -h $${node%:*} ping | grep -q PONG; do sleep 1; done
        done
        redis-cli -h 172.30.1.11 cluster info | grep -q "cluster_known_nodes:1[^0-9]" || exit 0
        exec redis-cli --cluster create $$nodes --cluster-replicas 1 --cluster-yes

# The addresses are fixed: Sentinels and cluster nodes remember each other by them.
networks:
  redis:
    ipam: {config: [{subnet: 172.30.1.0/24}]}

volumes:
  node-1:
  node-2:
  node-3:
  node-4:
  node-5:
  node-6:
