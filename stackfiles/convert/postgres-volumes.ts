/**
 * Finds the PostgreSQL data volumes that the backup method `postgres` (base backups and WAL archiving) can back up
 * without losing anything. A doubtful volume is left out, since the method `stop` always works.
 */
import { postgresMajorOf, postgresVolumeOf } from '../../model/image/postgres.js';
import { isExecOff } from '../../model/labels.js';
import { isWithin } from '../../model/volume/shadows.js';
import { startsPostgres } from '../../model/volume/standby-requirements.js';
import { isEngineNetwork } from '../engine-networks.js';
import type { Project } from '../project.js';
import type { MountConfig } from '../schema/mounts.js';
import type { ServiceConfig } from '../schema/service.js';
import { cleanTarget } from '../schema/short-forms.js';
import { networkKeysOf } from './networks.js';
import { fillPlainValues } from './variables.js';
import { runnersOf, whyUntracked } from './volume-policies.js';

const MAJOR_MIN = 13;

/** Returns the key of each database's service, by the key of its volume. */
export function postgresVolumes(project: Project): Map<string, string> {
  const found = Object.entries(project.services).flatMap(([key, written]): [string, string][] => {
    const service = fillPlainValues(written, project);
    const mount = dataMountOf(service);
    if (!mount?.source || !holdsOnlyDatabase(mount, project)) return [];
    const isTracked = whyUntracked(project.volumes[mount.source] ?? {}) === undefined;
    const isServer = runsOneServer(service) && runnersOf(mount.source, project).includes(key);
    return isTracked && isServer && isReachable(service, project) ? [[mount.source, key]] : [];
  });
  return new Map(found);
}

function dataMountOf({ image = '', environment = {}, volumes = [] }: ServiceConfig): MountConfig | undefined {
  const major = postgresMajorOf(image);
  if (major === undefined || (major !== 'floating' && major < MAJOR_MIN)) return undefined;
  if (environment['POSTGRES_INITDB_WALDIR']) return undefined;
  const folder = environment['PGDATA'];
  const usual = (major === 'floating' ? [MAJOR_MIN, Infinity] : [major]).map(postgresVolumeOf);
  const pathOf = ({ target = '' }: MountConfig): string => cleanTarget(target);
  const written = volumes.filter(({ read_only }) => !read_only);
  const mount = written.find((one) => (folder ? isWithin(folder, pathOf(one)) : usual.includes(pathOf(one))));
  if (!mount) return undefined;
  const isSplit = written.some((other) => other !== mount && isWithin(pathOf(other), pathOf(mount)));
  return isSplit ? undefined : mount;
}

/** A base backup would leave out what other mounts write to the volume. */
function holdsOnlyDatabase(mount: MountConfig, { services }: Project): boolean {
  const all = Object.values(services).flatMap(({ volumes = [] }) => volumes);
  const writers = all.filter(({ source, read_only }) => source === mount.source && !read_only);
  return mount.type === 'volume' && !mount.volume?.subpath && writers.length === 1;
}

const runsOneServer = (service: ServiceConfig): boolean =>
  !service.entrypoint && startsPostgres(service.command ?? []) && isSingle(service);

export function isSingle({ deploy = {}, scale }: ServiceConfig): boolean {
  const { mode = 'replicated', replicas = scale ?? 1 } = deploy;
  return mode === 'replicated' && replicas <= 1 && !deploy['x-autoscale'];
}

/** The method `postgres` runs commands in the task, and its WAL receiver connects from another node. */
const isReachable = (service: ServiceConfig, project: Project): boolean =>
  !isExecOff(service.deploy?.labels ?? {}) && hasOverlay(service, project);

export function hasOverlay(service: ServiceConfig, { networks }: Project): boolean {
  const isOverlay = (key: string): boolean => {
    const { external, name = key, driver = 'overlay' } = networks[key] ?? {};
    return external ? !isEngineNetwork(name) : driver === 'overlay' || driver === 'bridge';
  };
  return !service.network_mode && networkKeysOf(service).some(isOverlay);
}
