# A Quloud node that backs up what is mounted at /files.
#   docker compose up --detach
#   docker compose exec node quloud page    prints the setup link; replace its address with this machine's
services:
  node:
    build:
      context: .
      args:
        BUILD_IMAGE: ${BUILD_IMAGE:-swift:6.3-bookworm}
    image: quloud
    hostname: ${QULOUD_HOSTNAME:-quloud}
    environment:
      # Schedules and retention go by local time.
      TZ:   # passed on if it is set; podman-compose 1.3 cannot give it a default
    restart: unless-stopped
    init: true
    ports:
      - "4222:4222"   # the broker, on its host and on co-hosts
      - "4223:4223"   # direct links from peers
      - "4224:4224"   # between the broker's hosts
      # The web UI. Docker publishes past the machine's firewall, so IPv6 would open it to the internet.
      - "0.0.0.0:7856:7856"
    volumes:
      - configuration:/etc/quloud
      # Your keys, and your friends' chunks. To use a data disk, put its folder in place of "data".
      - data:/var/lib/quloud
      - restored:/srv/quloud-restored
      - helper-socket:/run/quloud-helper
      - ./files:/files:ro
    cap_drop: [ALL]
    # To read every mounted file, to restore with the original owners, and to run the broker as another user.
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, MKNOD, SETFCAP, SETGID, SETPCAP, SETUID]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 60s
    healthcheck:
      test: quloud status --json | grep -q '"isRunning":true' || test -S /etc/quloud/node.toml.sock
      interval: 60s
      timeout: 30s
      start_period: 60s
  # Lets the web UI restore files in place, with their owners. It has no keys and no network, and deletes nothing but
  # what a restore replaced 14 days ago. Mount the same folders as above, but writable, and name them in the command.
  restore-helper:
    image: quloud
    command: [restore-helper, /files]
    depends_on: [node]
    pull_policy: never
    restart: unless-stopped
    init: true
    networks: [isolated]   # podman-compose 1.0 fails with "network_mode: none"
    volumes:
      - helper-socket:/run/quloud-helper
      - helper:/var/lib/quloud-helper
      - restored:/srv/quloud-restored
      - ./files:/files
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, FSETID]
    security_opt: ["no-new-privileges:true"]
    healthcheck:
      test: test -S /run/quloud-helper/socket
networks:
  default: {}
  isolated:
    internal: true
volumes:
  helper:
  helper-socket:
  configuration:
  data:
  restored:
