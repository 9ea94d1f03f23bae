# A master, three replicas and three Sentinels, all with passwords; their ports are published to this machine only.
# docs/getting-started.md says how to start it and how to watch it from outside.
# This recipe is untested with a container engine; the tests run its commands in network namespaces.
# min-replicas-to-write makes a restarted old master refuse writes until it is demoted.
name: redis-sentinel

x-server: &server
  image: redis:7
  user: redis
  restart: unless-stopped
  environment: &environment
    REDISCLI_AUTH: ${REDISCLI_AUTH:?the password of the servers}
    REDOUBT_SENTINEL_AUTH: ${REDOUBT_SENTINEL_AUTH:?the password of the Sentinels}
  # Written once, when the volume is new. Later the Sentinels have the server rewrite it, so that a container that comes back
  # follows whichever server is master then.
  command:
    - sh
    - -c
    - |
      [ -s redis.conf ] || cat >redis.conf <<END
      requirepass $$REDISCLI_AUTH
      masterauth $$REDISCLI_AUTH
      appendonly yes
      maxmemory 1gb
      latency-monitor-threshold 100
      repl-backlog-size 64mb
      min-replicas-to-write 1
      $$FOLLOWS
      END
      exec redis-server redis.conf

x-replica: &replica
  <<: *server
  environment:
    <<: *environment
    FOLLOWS: replicaof 172.30.0.11 6379

x-sentinel: &sentinel
  <<: *server
  command:
    - sh
    - -c
    - |
      [ -s sentinel.conf ] || cat >sentinel.conf <<END
      port 26379
      requirepass $$REDOUBT_SENTINEL_AUTH
      sentinel sentinel-pass $$REDOUBT_SENTINEL_AUTH
      sentinel monitor mymaster 172.30.0.11 6379 2
      sentinel auth-pass mymaster $$REDISCLI_AUTH
      sentinel down-after-milliseconds mymaster 5000
      sentinel failover-timeout mymaster 60000
      END
      exec redis-server sentinel.conf --sentinel

services:
  redis-1:
    <<: *server
    networks: {redis: {ipv4_address: 172.30.0.11}}
    ports: ["127.0.0.1:6379:6379"]
    volumes: ["redis-1:/data"]
  redis-2:
    <<: *replica
    networks: {redis: {ipv4_address: 172.30.0.12}}
    ports: ["127.0.0.1:6380:6379"]
    volumes: ["redis-2:/data"]
  redis-3:
    <<: *replica
    networks: {redis: {ipv4_address: 172.30.0.13}}
    ports: ["127.0.0.1:6381:6379"]
    volumes: ["redis-3:/data"]
  redis-4:
    <<: *replica
    networks: {redis: {ipv4_address: 172.30.0.14}}
    ports: ["127.0.0.1:6382:6379"]
    volumes: ["redis-4:/data"]
  sentinel-1:
    <<: *sentinel
    networks: {redis: {ipv4_address: 172.30.0.21}}
    ports: ["127.0.0.1:26379:26379"]
    volumes: ["sentinel-1:/data"]
  sentinel-2:
    <<: *sentinel
    networks: {redis: {ipv4_address: 172.30.0.22}}
    ports: ["127.0.0.1:26380:26379"]
    volumes: ["sentinel-2:/data"]
  sentinel-3:
    <<: *sentinel
    networks: {redis: {ipv4_address: 172.30.0.23}}
    ports: ["127.0.0.1:26381:26379"]
    volumes: ["sentinel-3:/data"]

# The addresses are fixed: Sentinels and cluster nodes remember each other by them.
# With service names, the lookup of a stopped container can stall the Sentinels.
networks:
  redis:
    ipam: {config: [{subnet: 172.30.0.0/24}]}

volumes:
  redis-1:
  redis-2:
  redis-3:
  redis-4:
  sentinel-1:
  sentinel-2:
  sentinel-3:
