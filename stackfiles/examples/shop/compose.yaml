name: shop

services:
  web:
    build: app
    init: true
    command: shop web
    environment:
      DATABASE_URL: postgres://shop:${DB_PASSWORD}@db
    depends_on: { db: { condition: service_healthy } }
    x-route: ${DOMAIN}:8080 # serves this port of the container at https://DOMAIN
    x-pre-deploy: shop migrate # runs once before each new version

  db:
    image: postgres:18
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes: ['db:/var/lib/postgresql']
    healthcheck:
      test: pg_isready --host 127.0.0.1 --username shop
      interval: 2s
      start_period: 1m

volumes:
  db:
