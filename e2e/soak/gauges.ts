/** Measures a host from outside: by /proc, its engine and its disk. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { EngineClient } from '../../engine/client.js';
import { must } from '../../lib/assert.js';
import type { Lab } from '../lab/lab.js';
import { processStat, residentBytes } from '../lab/processes.js';
import { run } from '../lab/run.js';
import { hostDir } from '../lab/state.js';
import type { Gauge, Sample } from './seen.js';

/** The volumes of the primary, the standby and the restored copy. They grow with the orders. */
const DATABASES = ['shop_db', 'swarm-standby-*', 'copy_db'];

/** Ignores the exit code, because files vanish while `du` counts. A folder that does not exist takes nothing. */
async function diskUse(folder: string, ...except: string[]): Promise<number> {
  const flags = ['--summarize', '--block-size=1', ...except.map((path) => `--exclude=${path}`)];
  const { stdout } = await run(['du', ...flags, folder]);
  return Number(stdout.split('\t')[0]);
}

/** Rejects if the host, its engine or its daemon is dead. */
export async function measure(lab: Lab, host: string): Promise<Sample[]> {
  const at = Date.now();
  const sample = (gauge: Gauge, value: number, life = 0): Sample => ({ at, gauge, host, life, value });
  const daemon = lab.procFolder(host, 'swarmd');
  const { start } = must(processStat(daemon), `swarmd of ${host}`);
  const engine = new EngineClient(`unix://${lab.engineSocket(host)}`);
  const disk = join(hostDir(lab.name, host), 'var-lib');
  const [logs, layers] = [join(disk, 'swarm/logs'), join(disk, 'swarm/raft/layers')];
  const volumes = join(disk, 'docker/volumes');
  const spool = readdirSync(volumes).find((name) => name.startsWith('swarm-archive-'));
  const archive = join(volumes, spool ?? 'none');
  return [
    sample('memory', residentBytes(daemon), start),
    sample('files', readdirSync(join(daemon, 'fd')).length, start),
    sample('containers', (await engine.get<unknown[]>('/containers/json', { all: true })).length),
    sample('volumes', (await engine.get<{ Volumes: unknown[] | null }>('/volumes')).Volumes?.length ?? 0),
    sample('logs', await diskUse(logs)),
    sample('layers', await diskUse(layers)),
    sample('archive', await diskUse(archive)),
    sample('state', await diskUse(join(disk, 'swarm'), logs, layers)),
    sample('engine', await diskUse(join(disk, 'docker'), ...DATABASES.map((name) => join(volumes, name)), archive)),
  ];
}
