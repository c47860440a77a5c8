name: shop

# What the site and the worker share.
x-app: &app
  build: app
  init: true
  secrets: [db_password]
  environment:
    PGHOST: db # services find each other by name
    PGUSER: shop
    PGPASSWORD_FILE: /run/secrets/db_password

services:
  web:
    <<: *app
    command: shop web
    depends_on: { db: { condition: service_healthy } }
    x-pre-deploy: shop migrate # runs once before each new version
    x-route: shop.example.com:8080 # HTTPS on every node, to this port of the tasks
    x-ready: /health # readiness check: a task gets requests only while this answers
    deploy:
      replicas: 2
      update_config: { order: start-first } # an old task stops when its successor is ready
      resources: { limits: { memory: 512M } }

  worker:
    <<: *app
    command: shop worker
    depends_on: [web] # so it waits for the migration too
    deploy:
      resources: { limits: { memory: 512M } }

  db:
    image: postgres:15
    secrets: [db_password]
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    volumes: ['db:/var/lib/postgresql/data']
    healthcheck:
      test: pg_isready --host 127.0.0.1 --username shop
      interval: 2s
      start_period: 1m

volumes:
  db:
    x-backup:
      to: vault
      method: postgres # a daily base backup, and continuous WAL archiving

secrets:
  db_password: { environment: DB_PASSWORD } # from the file .env
