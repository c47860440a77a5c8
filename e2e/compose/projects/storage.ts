import type { Project } from '../project.js';

const describeFile = (path: string): string => `stat -c '%a %u:%g' ${path}; echo "$(cat ${path})"; is_writable ${path}`;

/** Volumes, tmpfs, project files, secrets and configs. compose/project-files.e2e.ts compares edits of project files. */
export const STORAGE: Project = {
  name: 'storage',
  file: `services:
  writer:
    <<: *usual
    command: writer
    volumes:
      - seeded:/seeded
      - { type: volume, source: bare, target: /home/app, volume: { nocopy: true } }
      - /anonymous
      - { type: tmpfs, target: /sized, tmpfs: { size: 1m, mode: 0o750 } }
      - ./state:/state
      - ./conf:/conf:ro
    tmpfs: [/scratch, '/options:exec,size=2m,uid=999']
    secrets: [private, from-variable, { source: from-variable, target: owned, uid: '999', gid: '999', mode: 0o400 }]
    configs: [inline, { source: script, target: /usr/local/bin/script }]
    deploy: { update_config: { monitor: 1ms } }
  reader:
    <<: *usual
    command: reader
    volumes: ['seeded:/shared:ro']
    depends_on: [writer]
    deploy: { update_config: { monitor: 1ms } }
  pair:
    <<: *usual
    command: pair
    volumes: ['pair:/data']
    deploy: { replicas: 2, placement: { max_replicas_per_node: 1 }, update_config: { monitor: 1ms, parallelism: 0 } }
volumes: { seeded: {}, bare: {}, pair: {} }
secrets:
  private: { file: private.txt }
  from-variable: { environment: TOKEN }
configs:
  inline: { content: 'token=\${TOKEN}' }
  script: { file: script.sh }`,
  setUp: `echo TOKEN=t0ken >>.env
    echo psst >private.txt; chmod 600 private.txt
    echo '#!/bin/sh' >script.sh; chmod 755 script.sh
    mkdir conf; echo setting >conf/app.conf; chmod 640 conf/app.conf; chown -R 999:999 conf`,
  crashes: ['writer'],
  probes: {
    writer: {
      'new volume': 'stat -c "%a %u:%g" /seeded; cat /seeded/readme',
      'new volume with nocopy': 'stat -c "%a %u:%g" /home/app; ls -A /home/app',
      'named volume': 'recall /seeded',
      'anonymous volume': 'recall /anonymous',
      'project folder': 'stat -c "%a %u:%g" /state; recall /state',
      'project file': 'stat -c %a /conf/app.conf; cat /conf/app.conf; is_writable /conf/app.conf',
      'owner of a project file': 'stat -c %u:%g /conf/app.conf',
      tmpfs: 'recall /scratch',
      'options of tmpfs': 'for path in /scratch /sized /options; do mounted $path; done',
      'mode of tmpfs': 'stat -c %a /scratch',
      'secret from a file': describeFile('/run/secrets/private'),
      'secret from a variable': describeFile('/run/secrets/from-variable'),
      'secret with an owner': describeFile('/run/secrets/owned'),
      'inline config': describeFile('/inline'),
      'config from a file': describeFile('/usr/local/bin/script'),
    },
    reader: { 'volume of another service': 'cat /shared/step; is_writable /shared/step' },
    pair: {
      'volume of the other replica':
        'grep -qsx "$STEP" /data/step && echo written || echo unwritten; echo "$STEP" >/data/step',
    },
  },
};
