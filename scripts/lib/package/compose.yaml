# A node that keeps others' chunks on a disk of its own, and backs up what is below ./files. First make it:
#   docker compose run --rm node init --listen 0.0.0.0:4222 --quorum 1     or: join ADDRESS CODE --quorum 1
#   docker compose up --detach
#   docker compose exec node quloud invite garden
services:
  node:
    build: .
    image: quloud
    restart: unless-stopped
    init: true
    # 4222 is needed only on the broker host. 4223 accepts direct links from peers.
    ports: ["4222:4222", "4223:4223"]
    volumes:
      - configuration:/etc/quloud
      - data:/var/lib/quloud
      - ./files:/files:ro
    stop_grace_period: 60s
    healthcheck:
      test: ["CMD-SHELL", "quloud status --json | grep -q '\"isRunning\":true'"]
      interval: 60s
      timeout: 30s
      start_period: 60s
volumes:
  configuration:
  data:
