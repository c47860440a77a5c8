/** Finds the services that a deploy renames. Only a deploy can tell, since it knows both the old file and the new one. */
import { swarmError } from '../../lib/errors.js';
import type { ServiceSpec } from '../../proto/types.js';
import { withAllRoutes } from '../route/service-routes.js';
import { isJob } from '../service/mode.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { areOverlapping, formatDirectory, isHostFolder } from './directory.js';
import { hasBuiltImage, hasDefaultCommand, haveSameCommand, haveSameImage } from './programs.js';
import { isDatabasePath } from './servers.js';
import { expectsNoOtherWriter, adviseOnSharing, toWorkload, type Workload, type WorkloadMount } from './sharing.js';
import { holdsData } from './state.js';

export interface ServiceRename {
  from: ServiceSpec;
  to: ServiceSpec;
  /** The mount of `to` that has the data of `from`. */
  mount: WorkloadMount;
  /** No user has allowed the two services to write there at the same time. */
  isExclusive: boolean;
}

interface DataUser {
  spec: ServiceSpec;
  workload: Workload;
  dataMounts: readonly WorkloadMount[];
}

/**
 * A service is renamed if the deploy lacks it, and has a new service with its image and its data mount. `stored` are
 * the stack's services, and `deployed` all that the file has. The likeliest former name of each service comes first.
 */
export function findRenames(stored: readonly ServiceSpec[], deployed: readonly ServiceSpec[]): ServiceRename[] {
  const gone = listMissing(stored, deployed).map(toDataUser);
  if (gone.length === 0) return [];
  return listMissing(deployed, stored)
    .map(toDataUser)
    .flatMap((added) => {
      const rank = ({ workload }: DataUser): number =>
        Number(!haveSameCommand(workload.container, added.workload.container));
      return gone.toSorted((a, b) => rank(a) - rank(b)).flatMap((former) => matchRename(former, added) ?? []);
    });
}

/** Throws VOLUME_HAS_SERVER if a renamed service would stay beside its successor. `kept`: all that are not removed. */
export function checkRenamesPruned(kept: readonly ServiceSpec[], deployed: readonly ServiceSpec[]): void {
  const rename = findRenames(kept, deployed).find(
    ({ from, isExclusive }) => isExclusive && from.mode.replicated?.replicas !== 0,
  );
  if (!rename) return;
  const { from, to, mount } = rename;
  const sentences = [
    `${formatDirectory(mount.named)} is in use by ${from.name}, which is not in the file, and would run beside ${to.name} on the same files`,
    `If ${to.name} replaces ${from.name}, deploy with --prune`,
    ...(mount.dataPath === undefined ? [adviseOnSharing(mount)] : []),
  ];
  throw swarmError('VOLUME_HAS_SERVER', { conflict: sentences.join('. ') });
}

/**
 * Returns how certain it is that `to` continues `from` under another name, also if its data mount has got another source
 * or target. The same image and target alone are a guess, since two caches or workers may look alike.
 */
export function matchSuccessor(from: ServiceSpec, to: ServiceSpec): 'fact' | 'guess' | undefined {
  const [former, added] = [toDataUser(from), toDataUser(to)];
  if (matchRename(former, added)) return 'fact';
  if (former.dataMounts.length === 0 || added.dataMounts.length === 0) return undefined;
  if (!haveSameImage(former.workload.container, added.workload.container)) return undefined;
  if (listAddresses(to).some((address) => listAddresses(from).includes(address))) return 'fact';
  const isDatabase = ({ target, dataPath }: WorkloadMount): boolean =>
    isDatabasePath(target) || (dataPath !== undefined && !added.workload.server?.kind.mayBeCache);
  const sameTarget = added.dataMounts.find(({ target }) => former.dataMounts.some((old) => old.target === target));
  if (sameTarget) return isDatabase(sameTarget) ? 'fact' : 'guess';
  return added.dataMounts.some(isDatabase) ? 'guess' : undefined;
}

const listAddresses = (spec: ServiceSpec): string[] => [
  ...withAllRoutes(spec).routes.map(({ host, path }) => host + path),
  ...(spec.endpoint_spec?.ports ?? []).flatMap(({ published_port: port, protocol }) =>
    port > 0 ? `${port}/${protocol}` : [],
  ),
];

const listMissing = (specs: readonly ServiceSpec[], others: readonly ServiceSpec[]): ServiceSpec[] =>
  specs.filter((spec) => !isJob(spec) && !others.some(({ name }) => name === spec.name));

function toDataUser(spec: ServiceSpec): DataUser {
  const task = buildFirstSlotTask(spec);
  const workload = toWorkload(task, { spec });
  const isFolder = ({ named, source }: WorkloadMount): boolean =>
    isHostFolder(named) || workload.container.project_mounts.some(({ volume }) => volume === source);
  const dataMounts = workload.mounts.filter(
    (mount) => mount.isWritable && (mount.dataPath !== undefined || holdsData(task, mount.target, isFolder(mount))),
  );
  return { spec, workload, dataMounts };
}

function matchRename(former: DataUser, added: DataUser): ServiceRename | undefined {
  const containers = [former.workload.container, added.workload.container] as const;
  // A built image changes with the name of its service, and a database may get a derived image in the same deploy.
  const isSameImage = haveSameImage(...containers) || containers.every(hasBuiltImage);
  const isDatabase = ({ workload }: DataUser, { dataPath, target }: WorkloadMount): boolean =>
    dataPath !== undefined || (hasDefaultCommand(workload.container) && isDatabasePath(target));
  const renames = added.dataMounts.flatMap((mount) =>
    former.dataMounts
      .filter((old) => areOverlapping(old.directory, mount.directory))
      .filter((old) => isSameImage || (isDatabase(former, old) && isDatabase(added, mount)))
      .map((old) => ({
        from: former.spec,
        to: added.spec,
        mount,
        isExclusive: [old, mount].every(expectsNoOtherWriter),
      })),
  );
  return renames.find(({ isExclusive }) => isExclusive) ?? renames[0];
}
