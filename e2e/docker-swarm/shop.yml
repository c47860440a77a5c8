# The stack that both swarms get. It has no key of ours. Labels of nodes decide where single replicas run.
version: '3.8'

x-deploy: &deploy
  endpoint_mode: dnsrr # Docker's virtual addresses need IPVS, which a kernel may lack.
  update_config: &update
    failure_action: rollback
    monitor: ${MONITOR}
  rollback_config: { monitor: 1s }

x-on-app-host: &on-app-host
  constraints: [node.labels.apps == true]

services:
  php:
    image: ${REGISTRY}/php:${TAG}
    environment:
      HOST: '{{.Node.Hostname}}'
      DATABASE_URL: mysql://blog:secret@mariadb:3306/blog
    deploy: { <<: *deploy, placement: *on-app-host }

  jvm:
    image: ${REGISTRY}/jvm:${TAG}
    environment:
      HOST: '{{.Node.Hostname}}'
      DATABASE_URL: postgres://shop:secret@postgres:5432/shop
    deploy:
      <<: *deploy
      placement: *on-app-host
      update_config: { <<: *update, order: start-first }
      rollback_config: { monitor: 1s, order: start-first }

  rails:
    image: ${REGISTRY}/rails:${TAG}
    environment:
      HOST: '{{.Node.Hostname}}'
      DATABASE_URL: postgres://shop:secret@postgres:5432/shop
    volumes: ['logs:/rails/log', 'assets:/rails/public/assets']
    deploy: { <<: *deploy, replicas: 3 }

  node:
    image: ${REGISTRY}/node:${TAG}
    environment: { HOST: '{{.Node.Hostname}}' }
    volumes: [/app/node_modules]
    deploy: { <<: *deploy, placement: *on-app-host }

  postgres:
    image: ${REGISTRY}/postgres:17
    environment: { HOST: '{{.Node.Hostname}}', POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
    volumes: ['postgres:/var/lib/postgresql/data']
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.labels.postgres == true] }

  # Its data is in the image's anonymous volume.
  mariadb:
    image: ${REGISTRY}/mariadb:11
    environment: { HOST: '{{.Node.Hostname}}', MARIADB_ROOT_PASSWORD: secret }
    deploy: { endpoint_mode: dnsrr, placement: *on-app-host }

  # Makes all requests. Like a proxy, it is in the stack's network.
  visitor:
    image: busybox
    command: sleep 1d
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.role == manager] }

volumes: { logs: {}, assets: {}, postgres: {} }
