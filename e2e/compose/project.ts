/** What happens to the projects, in this order. */
export const STEPS = [
  'start',
  'crash',
  'stop and start',
  'failed check',
  'deploy of another service',
  'update',
  'reboot',
] as const;
export type Step = (typeof STEPS)[number];

/** A shell command that runs in a container, with the functions of probes.sh. Its output is a fact of the report. */
export type Probe = string | { changeOf: string };

/** Probes by the names of their facts. They run in this order. */
export type Probes = Readonly<Record<string, Probe>>;

export interface Project {
  name: string;
  /**
   * compose.yaml, below `HEADER`. A deploy of another service changes $OTHER, and an update changes $VERSION. $JOURNAL
   * is a folder for the events of program.sh.
   */
  file: string;
  /** A shell script that creates the other files in the project's folder. */
  setUp?: string;
  /** By service. Of `changeOf`, the report only says whether the output is the same as in the previous step. */
  probes: Readonly<Record<string, Probes>>;
  /** The services whose programs exit with 1 in the step `crash`. */
  crashes: readonly string[];
  /** A service whose health check passes only after the probes of `observer` have run. It must have `*gated`. */
  gate?: { service: string; observer: string; probes: Probes };
  /** Pairs of events in the journal. The report says whether they came in this order. */
  orders?: readonly { first: string; second: string; steps: readonly Step[] }[];
}

/** Marks the output of a probe that has not worked. probes.sh prints it too. */
export const PROBE_FAILED = 'probe failed';

export const GATE_FILE = '/dev/shm/healthy';

/** Compose ignores `placement`, so on the swarm it puts a caller and its server on different hosts. */
export const HEADER = `x-usual: &usual
  image: probe
  pull_policy: never
  restart: unless-stopped
  environment: { VERSION: '\${VERSION}' }
x-gated: &gated { test: 'test -e ${GATE_FILE}', interval: 2s, retries: 1, start_period: 1h }
${['h1', 'h2', 'h3']
  .map(
    (host) =>
      `x-${host}: &${host} { placement: { constraints: [node.hostname==${host}] }, update_config: { monitor: 1ms } }`,
  )
  .join('\n')}
`;

/** What every program can see of its own process. */
export const PROCESS: Probes = {
  'PID 1': 'tr "\\0" " " </proc/1/cmdline',
  environment: 'tr "\\0" "\\n" </proc/1/environ | sed "s/^HOSTNAME=$(hostname)$/HOSTNAME=its own/" | sort',
  user: 'status Uid; status Gid; status Groups',
  'working directory': 'readlink /proc/1/cwd',
  umask: 'status Umask',
  privileges: 'status CapEff; status CapBnd; status NoNewPrivs; status Seccomp',
  'ignored signals': 'status SigIgn',
  'standard streams': 'for fd in 0 1 2; do readlink /proc/1/fd/$fd | tr -d 0-9; done',
  'open files': 'grep "open files" /proc/1/limits',
  'other ulimits': 'grep -v "open files" /proc/1/limits',
  'OOM score': 'cat /proc/1/oom_score_adj',
  'mount points': 'cut -d" " -f2 /proc/mounts | sort',
};

export const RESTARTED: Probes = { process: { changeOf: 'cut -d" " -f22 /proc/1/stat' } };
