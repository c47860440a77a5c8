/** Measures a host without asking swarmd: by /proc, its engine and its disk. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { EngineClient } from '../../engine/client.js';
import { MAIN_STACK } from '../../history/project/stack-file.js';
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import type { Lab } from '../lab/lab.js';
import { processStat, residentBytes } from '../lab/processes.js';

export type Gauge = 'memory' | 'files' | 'containers' | 'volumes' | 'logs' | 'archive' | 'state' | 'engine';

export interface Sample {
  at: Millis;
  gauge: Gauge;
  host: string;
  /** Tells the lives of a daemon apart. 0 for gauges that survive a restart. */
  life: number;
  value: number;
}

const [STATE, ENGINE] = ['/var/lib/swarm', '/var/lib/docker'];
const LOGS = `${STATE}/logs`;
const VOLUMES = `${ENGINE}/volumes`;
const ARCHIVE_PREFIX = 'swarm-archive-';
/** The sites' data grows with the visitors' numbers. The archive has a gauge of its own. */
const UNCOUNTED_VOLUMES = [`${MAIN_STACK}_`, 'swarm-standby-', ARCHIVE_PREFIX].map((prefix) => `${VOLUMES}/${prefix}*`);
/** A restore keeps the data that it replaces until its owner removes it, which this operator never does. */
const SET_ASIDE = /\.old-/;
/** Each running container shows the files of its image a second time. */
const CONTAINER_ROOTS = `${ENGINE}/overlay2/*/merged`;

/** Only the host itself has its disk mounted. The exit code is ignored, because files vanish while `du` counts. */
async function measureFolders(lab: Lab, host: string, folders: string[], excluded: string[] = []): Promise<number> {
  if (folders.length === 0) return 0;
  const flags = ['--summarize', '--total', '--block-size=1', ...excluded.map((path) => `--exclude=${path}`)];
  const { stdout, stderr } = await lab.exec(host, ['env', 'LC_ALL=C', 'du', ...flags, ...folders]);
  return Number(must(/^(\d+)\ttotal$/m.exec(stdout)?.[1], `a total from du (${stderr.trim()})`));
}

/** Rejects if the host, its engine or its daemon is dead. */
export async function measureHost(lab: Lab, host: string): Promise<Sample[]> {
  const at = Date.now();
  const createSample = (gauge: Gauge, value: number, life = 0): Sample => ({ at, gauge, host, life, value });
  const daemon = lab.procFolder(host, 'swarmd');
  const { start } = must(processStat(daemon), `swarmd of ${host}`);
  const engine = new EngineClient(`unix://${lab.engineSocket(host)}`);
  const volumes = (await engine.get<{ Volumes: { Name: string }[] | null }>('/volumes')).Volumes ?? [];
  const archives = volumes.filter(({ Name }) => Name.startsWith(ARCHIVE_PREFIX)).map(({ Name }) => join(VOLUMES, Name));
  return [
    createSample('memory', residentBytes(daemon), start),
    createSample('files', readdirSync(join(daemon, 'fd')).length, start),
    createSample('containers', (await engine.get<unknown[]>('/containers/json', { all: true })).length),
    createSample('volumes', volumes.filter(({ Name }) => !SET_ASIDE.test(Name)).length),
    createSample('logs', await measureFolders(lab, host, [LOGS])),
    createSample('archive', await measureFolders(lab, host, archives)),
    createSample('state', await measureFolders(lab, host, [STATE], [LOGS])),
    createSample('engine', await measureFolders(lab, host, [ENGINE], [...UNCOUNTED_VOLUMES, CONTAINER_ROOTS])),
  ];
}
