# A cluster of three nodes and its continuous backup, for one machine. docs/operating/containers.md has the steps.
#
#   docker compose --file cluster/container/compose.yaml up --wait
#
# It uses the image gala, or IMAGE; after `make package`, `up --build` builds it. Next to this file, all optional:
#
#   settings.env, secrets/   variables and files for all nodes
#   .env                     where the backup goes: BACKUP_FOLDER, or BACKUP_DESTINATION and AWS_…
#   backup.key               encrypts the backup. The first `up` creates it: keep a copy on another machine
name: gala

x-node: &node
  image: ${IMAGE:-gala}
  env_file: [{path: settings.env, required: false}]
  # The nodes share one machine. Set NODE_MEMORY in .env to give each more.
  environment: {GALA_MEMORY: "${NODE_MEMORY:-1GiB}"}
  restart: unless-stopped
  depends_on:
    setup: {condition: service_completed_successfully}
  # The permission to begin without data is a file on the data volume, so it is lost with that volume.
  entrypoint:
    - /bin/bash
    - -euc
    - |
      flags=
      if [ -e /var/lib/gala/first-start ]; then
          flags=$$(sed s/^FIRST_START=// /etc/gala/first-start)
          (until (: </dev/tcp/127.0.0.1/7001) 2>/dev/null; do sleep 0.2; done; rm /var/lib/gala/first-start) &
      fi
      exec gala --config /etc/gala/node.json $$flags
  # A node hands over what it leads before it ends.
  stop_grace_period: 45s
  healthcheck:
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/7001 && printf 'GET /readyz HTTP/1.0\r\nConnection: close\r\n\r\n' >&3 && grep -q ^ready <&3"]
    interval: 2s
    timeout: 2s
    retries: 30

x-backups: &backups
  type: bind
  source: ${BACKUP_FOLDER:-./backups}
  target: /var/backups/gala
  # A folder may be missing because its disk is not mounted.
  bind: {create_host_path: false}

services:
  setup:
    image: ${IMAGE:-gala}
    build:
      context: ../../.build/package
      dockerfile: ../../cluster/container/Containerfile
    user: root
    env_file: [{path: .env, required: false}]
    entrypoint: ["/bin/sh", "/project/setup.sh"]
    volumes:
      - .:/project
      - *backups
      - operator:/etc/gala
      - settings1:/settings/1
      - settings2:/settings/2
      - settings3:/settings/3
      - data1:/data/1
      - data2:/data/2
      - data3:/data/3
  node1:
    <<: *node
    ports: ["127.0.0.1:7001:7001"]
    volumes: ["settings1:/etc/gala:ro", "data1:/var/lib/gala"]
  node2:
    <<: *node
    ports: ["127.0.0.1:7002:7001"]
    volumes: ["settings2:/etc/gala:ro", "data2:/var/lib/gala"]
  node3:
    <<: *node
    ports: ["127.0.0.1:7003:7001"]
    volumes: ["settings3:/etc/gala:ro", "data3:/var/lib/gala"]
  backup:
    image: ${IMAGE:-gala}
    # It is part of the name by which the cluster knows a folder as a destination.
    hostname: backup
    env_file: [{path: .env, required: false}]
    environment: {BACKUP_KEY_FILE: /etc/gala/backup/key}
    restart: unless-stopped
    # It stops before the nodes, and stores a last checkpoint.
    depends_on:
      setup: {condition: service_completed_successfully}
      node1: {condition: service_started}
      node2: {condition: service_started}
      node3: {condition: service_started}
    # It waits until the cluster serves. Meanwhile, a restore can run in this container.
    entrypoint:
      - /bin/sh
      - -euc
      - |
        trap exit TERM
        until galactl config get effects --timeout 3 >/dev/null; do sleep 2; done
        exec /usr/libexec/gala/backup follow
    stop_grace_period: 20s
    volumes: ["operator:/etc/gala:ro", *backups]

volumes:
  # The authority, the operator's credentials, and what the backup includes as settings. No node mounts it.
  operator:
  settings1:
  settings2:
  settings3:
  data1:
  data2:
  data3:
