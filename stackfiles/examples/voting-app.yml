# A vote between tea and coffee, in five services. Vote at port 5000 of any node, and see the result at port 5001.
#
#   browser -> vote -> redis -> worker -> db -> result -> browser
#
# `npm start` creates a cluster of four hosts and deploys this file on it. On your own cluster, push the images to a
# registry that its nodes can reach (voting-app/README.md), choose a password and a node for the data, and deploy:
#
#   swarm node update --label-add data=true NODE
#   REGISTRY=registry.example.com:5000 swarm stack deploy -c stackfiles/examples/voting-app.yml voting

x-web: &web
  healthcheck:
    # Once this succeeds, the task gets requests, and a rolling update continues.
    test: [CMD, wget, -q, -O, /dev/null, 'http://127.0.0.1/health']
    interval: 2s
    timeout: 10s # a busy host may be slow; a stopped server is noticed at once
    retries: 3
    start_period: 30s # a busy host may need longer to start a server than three checks take
  # The maximum time to finish open requests after the stop signal.
  stop_grace_period: 10s

x-small: &small
  limits:
    cpus: '0.50'
    memory: 128M
  reservations:
    memory: 32M

services:
  vote:
    <<: *web
    image: ${REGISTRY:-localhost:5000}/vote:${VOTE_VERSION:-1}
    environment: &options
      OPTION_A: ${OPTION_A:-Tea}
      OPTION_B: ${OPTION_B:-Coffee}
      TASK: '{{.Task.Name}}' # so that a page can show which task answered
    ports:
      - '5000:80' # on every node, with or without a task
    networks: [front, back]
    depends_on:
      redis: {condition: service_healthy}
    deploy:
      replicas: 2
      update_config:
        order: start-first # the new task answers before the old one stops
        parallelism: 1
        failure_action: rollback
        monitor: 10s # longer than the health check takes to fail
      restart_policy:
        condition: any
        delay: 1s
      resources: *small

  result:
    <<: *web
    image: ${REGISTRY:-localhost:5000}/result:1
    environment: *options
    ports:
      - '5001:80'
    networks: [front, back]
    secrets: [db_password]
    depends_on:
      db: {condition: service_healthy}
    deploy:
      replicas: 2
      update_config:
        order: start-first
        failure_action: rollback
        monitor: 10s
      resources: *small

  worker:
    image: ${REGISTRY:-localhost:5000}/worker:1
    environment:
      SLOT: '{{.Task.Slot}}' # the successor of a killed worker finishes its work
    networks: [back]
    secrets: [db_password]
    depends_on:
      redis: {condition: service_healthy}
      db: {condition: service_healthy}
    healthcheck:
      test: [CMD-SHELL, 'test -n "$$(find /tmp/alive -mmin -1)"'] # the worker touches this file in each round
      interval: 5s
    stop_grace_period: 20s
    deploy:
      update_config:
        order: stop-first # never two tasks in one slot
      restart_policy:
        condition: any
        delay: 1s
        # Limits the restarts of a worker that always fails.
        max_attempts: 20
        window: 2m
      resources: *small

  redis:
    image: ${REGISTRY:-localhost:5000}/redis:7
    # Without the append-only file, a crash would lose the votes that wait for the worker.
    command: redis-server --appendonly yes --protected-mode no
    networks: [back]
    volumes:
      - queue:/data
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 2s
    deploy:
      # Keeps the task on the node that has its volume.
      placement:
        constraints: [node.labels.data == true]
      resources:
        limits:
          memory: 128M

  db:
    image: ${REGISTRY:-localhost:5000}/postgres:15
    environment:
      POSTGRES_USER: voting
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets:
      - source: db_password
        # The server does not run as root. Only its user may read the secret.
        uid: '999'
        mode: 0400
    networks: [back]
    volumes:
      - votes:/var/lib/postgresql/data
    healthcheck:
      # Checks over the network, because the temporary server that creates the database does not listen there.
      test: [CMD, pg_isready, -q, -h, 127.0.0.1, -U, voting]
      interval: 2s
      start_period: 30s
    stop_grace_period: 30s
    deploy:
      placement:
        constraints: [node.labels.data == true]
      update_config:
        order: stop-first # two servers on one volume would damage it
      resources:
        limits:
          memory: 512M
        reservations:
          memory: 128M

networks:
  front:
  back:
    internal: true # redis and db have no connections to or from outside

volumes:
  queue:
  votes:

secrets:
  db_password:
    # Or take it from the environment of the deploy command: `environment: DB_PASSWORD`.
    file: ./voting-app/db-password.txt
