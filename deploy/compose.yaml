# Three members on one machine: docker compose up --wait
# There is no public image. Load the one that `npm run release` makes, or name yours in QUORATE_IMAGE.
name: quorate

x-member: &member
  image: ${QUORATE_IMAGE:-localhost/quorate:0.12.0}
  restart: unless-stopped
  # On a busy machine, an orderly stop can take longer than the default of 10 s.
  stop_grace_period: 30s
  user: "999:999"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  tmpfs: [/tmp]
  environment:
    ETCD_QUORATE_AUTOPILOT: "true"
    # The members that there should be.
    ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    NODE_COMPILE_CACHE: /tmp/compile-cache
  healthcheck:
    test: [CMD, etcdctl, endpoint, health]
    interval: 5s
    timeout: 10s
    start_period: 2m

services:
  etcd1:
    <<: *member
    command:
      - etcd
      - --name=etcd1
      - --initial-advertise-peer-urls=http://etcd1:2380
      - --advertise-client-urls=http://etcd1:2379
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["etcd1:/var/lib/etcd"]
  etcd2:
    <<: *member
    command:
      - etcd
      - --name=etcd2
      - --initial-advertise-peer-urls=http://etcd2:2380
      - --advertise-client-urls=http://etcd2:2379
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["etcd2:/var/lib/etcd"]
  etcd3:
    <<: *member
    command:
      - etcd
      - --name=etcd3
      - --initial-advertise-peer-urls=http://etcd3:2380
      - --advertise-client-urls=http://etcd3:2379
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["etcd3:/var/lib/etcd"]

volumes:
  etcd1:
  etcd2:
  etcd3:
