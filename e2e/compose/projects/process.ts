import { PROCESS, type Project } from '../project.js';

/** The keys that set up a process, and what a service inherits from its image. */
export const PROCESSES: Project = {
  name: 'process',
  file: `services:
  tuned:
    <<: *usual
    entrypoint: [program, tuned]
    command: 'two "words in quotes" $$HOME'
    user: '999:65534'
    group_add: [root, '4242']
    working_dir: /made/by/the/engine
    hostname: box
    domainname: example.test
    init: true
    tty: true
    stdin_open: true
    read_only: true
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    security_opt: ['no-new-privileges:true']
    sysctls: { net.core.somaxconn: 777 }
    ulimits: { nofile: { soft: 1000, hard: 2000 }, core: 0 }
    oom_score_adj: 300
    shm_size: 8m
    mem_limit: 64m
    pids_limit: 200
    cpus: 0.9
    extra_hosts: ['printer:192.0.2.7', 'host.docker.internal:host-gateway']
    dns_search: [example.test]
    dns_opt: ['attempts:3']
    env_file: [{ path: long.env }]
    environment:
      VERSION: '\${VERSION}'
      EMPTY: ''
      NUMBER: 010
      FLOAT: 1.10
      FLAG: true
      DOLLAR: 'a$$b'
      DEFAULT: '\${MISSING:-fallback}'
      PROJECT: '\${COMPOSE_PROJECT_NAME}'
      BRACES: '{{ year }}'
      LINES: "one\\ntwo"
      FROM_DOTENV:
      OVERRIDDEN: environment
    deploy: *h3
  inherits:
    <<: *usual
    image: probe-defaults
    environment: [REPLACED=file, UNSET, 'VERSION=\${VERSION}']
    env_file: short.env
    deploy: *h1`,
  setUp: `echo FROM_DOTENV=dotenv >>.env
    printf '%s\\n' 'QUOTED="a b" # comment' 'OVERRIDDEN=file' 'DERIVED=\${FROM_DOTENV}!' >long.env
    printf '%s\\n' 'QUOTED="a b"' 'PLAIN=a b' >short.env`,
  crashes: ['tuned', 'inherits'],
  probes: {
    tuned: {
      ...PROCESS,
      'host name': 'hostname; hostname -f; cat /proc/sys/kernel/domainname',
      'root file system': 'mounted /',
      '/dev/shm': 'mounted /dev/shm',
      sysctl: 'cat /proc/sys/net/core/somaxconn',
      memory: 'cgroup memory.max memory/memory.limit_in_bytes',
      processes: 'cgroup pids.max pids/pids.max',
      processors: 'cgroup cpu.max cpu/cpu.cfs_quota_us; nproc',
      'extra hosts': 'grep -e printer -e docker.internal /etc/hosts | sort',
      resolver: 'grep -v "^#" /etc/resolv.conf | tr " " "\\n" | sort',
    },
    inherits: {
      ...PROCESS,
      'VOLUME of the image': 'recall /declared',
    },
  },
};
