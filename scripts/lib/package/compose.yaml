# A node that keeps others' chunks on a disk of its own, and backs up what is below ./files.
#   docker compose up --detach
#   docker compose logs node      shows the setup link; open it with this host's address in place of the container's
services:
  node:
    build: .
    image: quloud
    restart: unless-stopped
    init: true
    # 4222 is needed only on the broker host. 4223 accepts direct links from peers. 7856 is the web UI.
    ports: ["4222:4222", "4223:4223", "7856:7856"]
    volumes:
      - configuration:/etc/quloud
      - data:/var/lib/quloud
      - restored:/srv/quloud-restored
      - ./files:/files:ro
    stop_grace_period: 60s
    healthcheck:
      test: quloud status --json | grep -q '"isRunning":true' || test -S /etc/quloud/node.toml.sock
      interval: 60s
      timeout: 30s
      start_period: 60s
volumes:
  configuration:
  data:
  restored:
