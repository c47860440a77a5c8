import type { Project } from '../project.js';

/** The order of starts and stops, signals, restart policies and health checks. The journal has most of the facts. */
export const ORDER: Project = {
  name: 'order',
  file: `x-noted: &noted
  <<: *usual
  volumes: ['\${JOURNAL}:/journal']
  deploy: *h1
services:
  db:
    <<: *noted
    command: db
    healthcheck: *gated
    deploy: *h2
  migrate:
    <<: *noted
    command: migrate once
    restart: 'no'
    environment: {}
    depends_on: { db: { condition: service_healthy } }
  app:
    <<: *noted
    command: app
    stop_signal: SIGUSR1
    depends_on: { db: { condition: service_healthy }, migrate: { condition: service_completed_successfully } }
    deploy: *h2
  linked:
    <<: *noted
    command: linked
    links: [app]
  cache:
    <<: *noted
    image: probe-defaults
    user: root
    command: cache
    environment: { OTHER: '\${OTHER}' }
    deploy: { <<: *h3, labels: { swarm.cache-volumes: /declared } }
  follower:
    <<: *noted
    command: follower
    depends_on: { cache: { condition: service_started, restart: true } }
  observer:
    <<: *noted
    command: observer stubborn
    stop_grace_period: 1s
    environment: {}
  unattended:
    image: probe
    pull_policy: never
    command: unattended
    volumes: ['\${JOURNAL}:/journal']
    deploy: *h2`,
  crashes: ['db', 'unattended'],
  gate: { service: 'db', observer: 'observer', probes: { 'db before its check passes': 'reach db' } },
  probes: { app: { db: 'reach db', 'service that has exited': 'ask migrate' } },
  orders: [
    { first: 'db healthy', second: 'migrate start', steps: ['start'] },
    { first: 'migrate start', second: 'app start', steps: ['start'] },
    // After a reboot, Compose keeps no order, so no program can rely on one. The swarm keeps it only in some runs.
    { first: 'db healthy', second: 'app start', steps: ['start', 'stop and start', 'update'] },
    { first: 'db healthy', second: 'linked start', steps: ['start', 'stop and start'] },
    { first: 'app exit', second: 'db SIGTERM', steps: ['stop and start'] },
  ],
};
