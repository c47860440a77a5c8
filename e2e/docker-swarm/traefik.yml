# Puts Traefik in front of the Rails app.
version: '3.8'

services:
  traefik:
    image: traefik:v3
    command:
      - --providers.swarm.exposedByDefault=false
      - --entrypoints.http.address=:80
    volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro']
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.role == manager] }

  rails:
    deploy:
      labels:
        traefik.enable: 'true'
        traefik.http.routers.rails.rule: PathPrefix(`/`)
        traefik.http.services.rails.loadbalancer.server.port: 3000
