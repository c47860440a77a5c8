/** The back end of the history test on real engines. */
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  BACKUP_TARGET,
  PROJECT_ROOT,
  SHARED_ROOT,
  type Backend,
  type Topology,
  type WithBackend,
} from '../../history/backend.js';
import { must } from '../../lib/assert.js';
import { SystemClock } from '../../lib/clock.js';
import type { Image } from '../images/image.js';
import type { Lab } from '../lab/lab.js';
import { PREVIOUS_RELEASE, releaseOf } from '../lab/release.js';
import { until } from '../lab/run.js';
import { hostDir } from '../lab/state.js';
import { withLab } from '../lab/with-lab.js';
import { runSwarm } from './command.js';
import { EngineWatcher, formatRunId } from './engine-watcher.js';
import { FaultInjector } from './faults.js';
import { ENGINE_CONFIG, IMAGE_NAMES, prepareImages } from './images.js';
import { plantMistake, type Mistake } from './mistakes.js';
import { Visitor } from './visitor.js';

export interface RealBackendOptions {
  mistake?: Mistake | undefined;
  /** Gets the logs of all daemons, as seed-7/h1-swarmd.log and so on. */
  logFolder?: string | undefined;
  /** More flags for the first `swarm init`. */
  initFlags?: readonly string[];
  /** More keys for the daemon.json of each engine. */
  engineConfig?: Readonly<Record<string, unknown>>;
}

export interface RealBackend extends Backend {
  readonly lab: Lab;
}

export type WithRealBackend = <Result>(
  topology: Topology,
  seed: number,
  play: (backend: RealBackend) => Promise<Result>,
) => Promise<Result>;

const BACKUP_FOLDER = `${SHARED_ROOT}/.backups`;
const BACKUP_SECRETS = { 'password-file': 'a long password', 'recovery-key-file': 'another and much longer password' };

let labs = 0;

export function createRealBackend({
  mistake,
  logFolder,
  initFlags = [],
  engineConfig,
}: RealBackendOptions = {}): WithRealBackend {
  return async (topology, seed, play) => {
    const { images, imageStore } = await prepareImages();
    const engines = Object.fromEntries(topology.hosts.map((host) => [host, { ...ENGINE_CONFIG, ...engineConfig }]));
    const options = { name: `history-${process.pid}-${++labs}`, hosts: topology.hosts.length, engines };
    const scratch = mkdtempSync(join(tmpdir(), 'swarm-history-'));
    try {
      const release = topology.isOutdated
        ? await releaseOf(PREVIOUS_RELEASE.commit)
        : mistake && plantMistake(mistake, scratch);
      return await withLab({ ...options, disks: { imageStore } }, async (lab, ending) => {
        const { backend, close } = openBackend(lab, images, ending);
        try {
          for (const host of topology.hosts) lab.install(host, release);
          await formSwarm(backend, topology, initFlags);
          return await play(backend);
        } finally {
          await close();
          if (logFolder !== undefined) saveLogs(lab, join(logFolder, `seed-${seed}`));
        }
      });
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  };
}

export const withRealBackend: WithBackend = createRealBackend();

function openBackend(
  lab: Lab,
  images: readonly Image[],
  ending: AbortSignal,
): { backend: RealBackend; close: () => Promise<void> } {
  const hosts = new Map(
    lab.hosts.map(({ name }) => {
      const watcher = new EngineWatcher(lab, name, images);
      return [name, { watcher, injector: new FaultInjector(lab, name, watcher) }];
    }),
  );
  const watchers = [...hosts.values()].map(({ watcher }) => watcher);
  for (const watcher of watchers) ending.addEventListener('abort', () => watcher.close());
  const visitor = new Visitor(lab, (container) =>
    formatRunId(container, Math.max(...watchers.map((watcher) => watcher.countRuns(container)))),
  );
  const changeFiles = async (host: string, script: string, ...args: string[]): Promise<void> => {
    await lab.must(host, ['sh', '-ec', `umask 0; ${script}; sync --file-system /srv`, 'sh', ...args]);
  };
  const getInjector = (host: string): FaultInjector => must(hosts.get(host), `the host ${host}`).injector;
  const backend: RealBackend = {
    lab,
    clock: new SystemClock(),
    images: IMAGE_NAMES,
    hasNfs: false,
    hasSubpaths: false,
    canReboot: false,
    hasRealTime: true,
    getAddress: (host) => lab.address(host),
    createFolder: (host, path) => changeFiles(host, 'mkdir -p "$1"', path),
    createLink: (host, target, path) =>
      changeFiles(host, 'mkdir -p "$(dirname "$2")"; ln -sfT "$1" "$2"', target, path),
    addBackupTarget: () => addBackupTarget(lab),
    async run(invocation) {
      if (invocation.args[0] !== 'upgrade') return runSwarm(lab, invocation);
      // The real command needs SSH and packages. It does the same to each host.
      await getInjector(invocation.host).upgrade();
      return 'ok';
    },
    send: (host, site, request) => visitor.send(host, site, request),
    inject: (fault) => getInjector(fault.host).inject(fault),
    listRuns: () =>
      Promise.resolve(watchers.flatMap((watcher) => watcher.listRuns()).sort((a, b) => a.start - b.start)),
  };
  const close = async (): Promise<void> => {
    visitor.close();
    for (const watcher of watchers) watcher.close();
    await Promise.all([...hosts.values()].map(({ injector }) => injector.close()));
  };
  return { backend, close };
}

async function formSwarm(
  backend: RealBackend,
  { hosts, managers }: Topology,
  initFlags: readonly string[],
): Promise<void> {
  const { lab } = backend;
  await Promise.all(hosts.map((host) => lab.startSwarmd(host)));
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1'), ...initFlags]);
  for (const [index, host] of hosts.entries()) {
    if (index === 0) continue;
    const token = await lab.swarm('h1', ['join-token', '-q', index < managers ? 'manager' : 'worker']);
    await lab.swarm(host, ['join', '--token', token.trim(), `${lab.address('h1')}:2377`]);
  }
  await until('all nodes are ready', async () => {
    const states = await lab.swarm('h1', ['node', 'ls', '--format', '{{.Status}} {{.ManagerStatus}}']);
    const count = (pattern: RegExp): number => states.match(pattern)?.length ?? 0;
    return count(/^Ready/gm) === hosts.length && count(/Leader|Reachable/g) === managers;
  });
  await Promise.all(hosts.map((host) => backend.createFolder(host, PROJECT_ROOT))); // it also syncs the disks
}

async function addBackupTarget(lab: Lab): Promise<void> {
  const flags = Object.entries(BACKUP_SECRETS).flatMap(([flag, secret]) => {
    writeFileSync(join(hostDir(lab.name, 'h1'), flag), secret);
    return [`--${flag}`, `/run/lab/${flag}`];
  });
  await lab.must('h1', ['mkdir', '-p', BACKUP_FOLDER]);
  await lab.swarm('h1', ['backup-target', 'create', ...flags, BACKUP_TARGET, BACKUP_FOLDER]);
}

function saveLogs(lab: Lab, folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const { name } of lab.hosts) {
    for (const log of ['swarmd.log', 'engine.log', 'watcher.log']) {
      const path = join(hostDir(lab.name, name), log);
      if (existsSync(path)) copyFileSync(path, join(folder, `${name}-${log}`));
    }
  }
}
