import { PROCESS, RESTARTED, type Project } from '../project.js';

/** An ordinary project. It is short enough for CI, and its plans must have no warning. */
export const SHOP: Project = {
  name: 'shop',
  file: `services:
  web:
    <<: *usual
    command: web
    user: app
    working_dir: /tmp
    depends_on: [db]
    deploy: *h1
  db:
    <<: *usual
    command: db
    volumes: [data:/data]
    deploy: *h2
volumes: { data: {} }`,
  crashes: ['web', 'db'],
  probes: {
    web: {
      ...PROCESS,
      ...RESTARTED,
      'host name': { changeOf: 'hostname' },
      'own layer': 'recall /tmp',
      db: 'reach db',
    },
    db: {
      ...RESTARTED,
      'host name': { changeOf: 'hostname' },
      'address of its host name': 'is_own "$(hostname -i)"',
      volume: 'recall /data',
      web: 'reach web',
    },
  },
};
