# A cluster of three nodes in containers, for one machine:
#
#   docker compose --file cluster/container/compose.yaml up --wait
#
# It uses the image gala, or IMAGE; after `make package`, `up --build` builds it. All nodes get the variables in
# settings.env and the files in secrets/, both optional and next to this file.
#
# They serve HTTP at 127.0.0.1:7001 to 7003. `docker compose … exec node1 galactl status` asks them; the administrator's
# name and password are in /etc/gala/admin.json of node1.
#
# Nodes may begin without data in the first `up` only. Where that fails half way, as for a port in use, delete everything
# with `docker compose … down --volumes` and repeat it.
name: gala

x-node: &node
  image: ${IMAGE:-gala}
  env_file: [{path: settings.env, required: false}]
  restart: unless-stopped
  depends_on:
    setup: {condition: service_completed_successfully}
  entrypoint: ["/bin/sh", "-c", ". /etc/gala/first-start && exec gala --config /etc/gala/node.json $$FIRST_START"]
  # A node hands over what it leads before it ends.
  stop_grace_period: 45s
  healthcheck:
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/7001 && printf 'GET /readyz HTTP/1.0\r\nConnection: close\r\n\r\n' >&3 && grep -q ^ready <&3"]
    interval: 2s
    timeout: 2s
    retries: 30

services:
  # Makes certificates, keys and settings the first time. Only then may nodes begin without data.
  setup:
    image: ${IMAGE:-gala}
    build:
      context: ../../.build/package
      dockerfile: ../../cluster/container/Containerfile
    user: root
    entrypoint: ["/bin/sh", "-euc"]
    command:
      - |
        cd /settings
        for file in /secrets/*; do
            [ -f "$$file" ] || continue
            for node in 1 2 3; do install -o gala -g gala -m 600 "$$file" $$node; done
        done
        if [ -e 3/node.json ]; then
            for node in 1 2 3; do echo FIRST_START= >$$node/first-start; done
            exit
        fi
        rm -rf /tmp/cluster
        /usr/share/gala/new-cluster --plain --directory /tmp/cluster node1 node2 node3
        cp /tmp/cluster/admin.json 1
        for node in 1 2 3; do
            cp /tmp/cluster/$$node/* $$node
            chown -R gala:gala $$node
        done
    volumes:
      - ./secrets:/secrets:ro
      - settings1:/settings/1
      - settings2:/settings/2
      - settings3:/settings/3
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

volumes:
  settings1:
  settings2:
  settings3:
  data1:
  data2:
  data3:
