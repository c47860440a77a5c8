name: shop

x-backup: { to: vault, schedule: '0 3 * * *' } # the whole stack, every night

# What the site and the worker share.
x-app: &app
  build: app
  init: true
  environment:
    DATABASE_URL: postgres://shop:${DB_PASSWORD}@db # services find each other by name

services:
  web:
    <<: *app
    command: shop web
    depends_on: { db: { condition: service_healthy } }
    x-pre-deploy: shop migrate # runs once before each new version
    x-route: ${DOMAIN}:8080 # HTTPS on every node, to this port of the tasks
    deploy: { replicas: 2 }

  worker:
    <<: *app
    command: shop worker
    depends_on: [web] # so the worker waits for the migration too

  db:
    image: postgres:15
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes: ['db:/var/lib/postgresql/data']
    healthcheck:
      test: pg_isready --host 127.0.0.1 --username shop
      interval: 2s
      start_period: 1m

volumes:
  db:
    x-standby: true # a synchronous replica on another node, with automatic failover
