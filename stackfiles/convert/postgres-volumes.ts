/**
 * Finds the PostgreSQL data volumes that the backup method `postgres` (base backups and WAL archiving) can back up
 * without losing anything. If that is uncertain, the volume is left out, since the method `stop` (which pauses the
 * tasks) always works. `Project` is the parsed stack file, and a key is the name of a service or volume in that file.
 */
import { parsePostgresMajor, getPostgresVolumePath } from '../../model/image/postgres.js';
import { isExecOff } from '../../model/labels.js';
import { isWithinFolder } from '../../model/volume/shadows.js';
import { startsPostgres } from '../../model/volume/standby-requirements.js';
import { isEngineNetwork } from '../engine-networks.js';
import type { Project } from '../project.js';
import type { MountConfig } from '../schema/mounts.js';
import type { ServiceConfig } from '../schema/service.js';
import { normalizeTarget } from '../schema/short-forms.js';
import { listNetworkKeys } from './networks.js';
import { fillPlainValues } from './variables.js';
import { listLongRunningUsers, explainUntrackedVolume } from './volume-policies.js';

const POSTGRES_MAJOR_MIN = 13;

/**
 * Returns the key of each database's service, by the key of its volume. `fillPlainValues` fills in the values of
 * variables that are not secret.
 */
export function findPostgresVolumes(project: Project): Map<string, string> {
  const entries = Object.entries(project.services).flatMap(([key, original]): [string, string][] => {
    const service = fillPlainValues(original, project);
    const mount = findDataMount(service);
    if (!mount?.source || !holdsOnlyDatabase(mount, project)) return [];
    const canTrackVolumeNode = explainUntrackedVolume(project.volumes[mount.source] ?? {}) === undefined;
    const isServer = runsOneServer(service) && listLongRunningUsers(mount.source, project).includes(key);
    return canTrackVolumeNode && isServer && isReachableForBackup(service, project) ? [[mount.source, key]] : [];
  });
  return new Map(entries);
}

/**
 * Returns the mount with PostgreSQL's data directory. The major version is `floating` if the image's tag names none, as
 * with `latest`.
 */
function findDataMount({ image = '', environment = {}, volumes = [] }: ServiceConfig): MountConfig | undefined {
  const major = parsePostgresMajor(image);
  if (major === undefined || (major !== 'floating' && major < POSTGRES_MAJOR_MIN)) return undefined;
  if (environment['POSTGRES_INITDB_WALDIR']) return undefined;
  const dataDir = environment['PGDATA'];
  const defaultPaths = (major === 'floating' ? [POSTGRES_MAJOR_MIN, Infinity] : [major]).map(getPostgresVolumePath);
  const getTarget = ({ target = '' }: MountConfig): string => normalizeTarget(target);
  const writable = volumes.filter(({ read_only }) => !read_only);
  const mount = writable.find((candidate) =>
    dataDir ? isWithinFolder(dataDir, getTarget(candidate)) : defaultPaths.includes(getTarget(candidate)),
  );
  if (!mount) return undefined;
  const hasNestedMount = writable.some(
    (other) => other !== mount && isWithinFolder(getTarget(other), getTarget(mount)),
  );
  return hasNestedMount ? undefined : mount;
}

/**
 * Whether the mount is a whole named volume that no other mount writes to. A base backup would leave out what other
 * mounts write to the volume.
 */
function holdsOnlyDatabase(mount: MountConfig, { services }: Project): boolean {
  const allMounts = Object.values(services).flatMap(({ volumes = [] }) => volumes);
  const writers = allMounts.filter(({ source, read_only }) => source === mount.source && !read_only);
  return mount.type === 'volume' && !mount.volume?.subpath && writers.length === 1;
}

const runsOneServer = (service: ServiceConfig): boolean =>
  !service.entrypoint && startsPostgres(service.command ?? []) && hasSingleReplica(service);

export function hasSingleReplica({ deploy = {}, scale }: ServiceConfig): boolean {
  const { mode = 'replicated', replicas = scale ?? 1 } = deploy;
  return mode === 'replicated' && replicas <= 1 && !deploy['x-autoscale'];
}

/** The method `postgres` runs commands in the task, and its WAL receiver connects from another node. */
const isReachableForBackup = (service: ServiceConfig, project: Project): boolean =>
  !isExecOff(service.deploy?.labels ?? {}) && hasOverlayNetwork(service, project);

/**
 * Whether the service joins an overlay network. In a stack, a network with the driver `bridge` becomes an overlay too.
 */
export function hasOverlayNetwork(service: ServiceConfig, { networks }: Project): boolean {
  const isOverlay = (key: string): boolean => {
    const { external, name = key, driver = 'overlay' } = networks[key] ?? {};
    return external ? !isEngineNetwork(name) : driver === 'overlay' || driver === 'bridge';
  };
  return !service.network_mode && listNetworkKeys(service).some(isOverlay);
}
