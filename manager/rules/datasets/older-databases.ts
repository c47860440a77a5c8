/**
 * Finds the changes that give a service older data without touching its mounts: it would stop calling the database
 * that it has used last, and call an earlier one again. A database is any other service with data. Pure.
 */
import { findLastUse } from '../../../model/dataset/admit.js';
import { getServiceMounts, keepsFiles } from '../../../model/dataset/service-mounts.js';
import { hasChanged, listDirectoryUses, type DataUse } from '../../../model/dataset/use.js';
import { matchSuccessor } from '../../../model/directories/renames.js';
import { formatLocation } from '../../../model/directories/write-records.js';
import { getSettingsText, mentionsHost, mentionsServiceHost } from '../../../model/disruption/callers.js';
import { listRequiredServices } from '../../../model/disruption/dependents.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isJob } from '../../../model/service/mode.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export interface OlderDatabase {
  caller: string;
  /** The data of the service that would be called again. */
  older: DataUse;
  /** The data of the service that would no longer be called. */
  newer: DataUse;
  /** A task that calls the newer one has been ready, so it may have confirmed writes there. */
  hasServed: boolean;
}

type SpecsByName = ReadonlyMap<string, ServiceSpec>;

/** `others` are the specifications that the same change gives to other services. */
export function findOlderDatabases(
  view: StoreView,
  stored: Service,
  next: ServiceSpec,
  others: readonly ServiceSpec[] = [],
): OlderDatabase[] {
  const { spec: current } = stored;
  if (!mayCallOtherServices(current, next)) return [];
  const before = collectCandidates(view, current, next);
  const after = new Map([...before, ...others.map((spec) => [spec.name, spec] as const)]);
  const [called, toBeCalled] = [listCalled(current, next, before), listCalled(next, current, after)];
  const left = called.filter(({ name }) => !includesService(toBeCalled, name));
  if (left.length === 0) return [];

  const revisions = view.serviceRevisions.byService(stored.id);
  const mounts = toBeCalled.flatMap((spec) => getServiceMounts(spec).writable);
  return toBeCalled.flatMap((earlier) => {
    if (includesService(called, earlier.name)) return [];
    const lastCall = revisions.findLastIndex(({ spec }) =>
      includesService(listCalled(spec, current, after), earlier.name),
    );
    const [older] = lastCall < 0 ? [] : listWrittenData(view, earlier);
    if (!older) return [];
    const isReplacement = (spec: ServiceSpec, { database }: DataUse): boolean =>
      matchSuccessor(earlier, spec) !== undefined || (database !== '' && older.database !== '');
    const [newer] = left.flatMap((spec) =>
      listWrittenData(view, spec).filter(
        (record) => isReplacement(spec, record) && !mounts.some((mount) => keepsFiles(view, mount, record)),
      ),
    );
    return newer ? { caller: current.name, older, newer, hasServed: hasServedSince(view, stored, lastCall + 1) } : [];
  });
}

const includesService = (specs: readonly ServiceSpec[], name: string): boolean =>
  specs.some((spec) => spec.name === name);

/** `depends_on` alone restarts no task. With other changes, it stands for a host name in a config, a secret or the image. */
const mayCallOtherServices = (current: ServiceSpec, next: ServiceSpec): boolean =>
  (getSettingsText(current) !== getSettingsText(next) || !isSameMessage(current.depends_on, next.depends_on)) &&
  !isSameTaskTemplate(current.task_template, next.task_template);

/** Returns the services that either version may call. Those that its stack has removed still have their data. */
function collectCandidates(view: StoreView, current: ServiceSpec, next: ServiceSpec): SpecsByName {
  const stack = current.labels[STACK_LABEL];
  const names = [current, next].flatMap((spec) => [
    ...spec.depends_on.map(({ service }) => service),
    ...(getSettingsText(spec).match(/[\w-]+/g) ?? []),
  ]);
  const live = [
    ...(stack === undefined ? [] : view.services.byStack(stack)),
    ...names.flatMap((name) => view.services.byName(name) ?? []),
  ];
  const recorded = stack === undefined ? [] : view.stackRevisions.byStack(stack).flatMap(({ services }) => services);
  const specs = [...recorded, ...live.map(({ spec }) => spec)];
  return new Map(specs.filter((spec) => spec.name !== current.name && !isJob(spec)).map((spec) => [spec.name, spec]));
}

/**
 * Returns the services that the version names as hosts or depends on, and all that those need. A dependency does not
 * count if only `compared` names it as a host, since `service update --env-add` leaves `depends_on` as it is.
 */
function listCalled(spec: ServiceSpec, compared: ServiceSpec, candidates: SpecsByName): ServiceSpec[] {
  const direct = [...candidates.values()].filter(
    (other) =>
      namesAsHost(spec, other) ||
      (spec.depends_on.some(({ service }) => service === other.name) && !namesAsHost(compared, other)),
  );
  const lookup = {
    byName: (name: string): { spec: ServiceSpec } | undefined => {
      const found = candidates.get(name);
      return found && { spec: found };
    },
  };
  return [...direct, ...direct.flatMap((other) => listRequiredServices(other, lookup).map((each) => each.spec))];
}

/** An alias such as "db" leads to the service of the caller's own stack. */
function namesAsHost(caller: ServiceSpec, other: ServiceSpec): boolean {
  const text = getSettingsText(caller);
  return caller.labels[STACK_LABEL] === other.labels[STACK_LABEL]
    ? mentionsServiceHost(text, other)
    : mentionsHost(text, [other.name]);
}

/** Returns the uses of the service's data directories in which a file has changed. */
function listWrittenData(view: StoreView, spec: ServiceSpec): DataUse[] {
  const mounts = getServiceMounts(spec);
  return mounts.writable.flatMap((mount) => {
    const use = findLastUse(view, mounts, listDirectoryUses(view, mount).filter(hasChanged), mount);
    return use && mounts.holdsData(use) ? { ...use, service: spec.name } : [];
  });
}

/** Whether a task has been ready in one of the service's revisions from `index` on. */
function hasServedSince(view: StoreView, { id }: Service, index: number): boolean {
  const revisions = view.serviceRevisions.byService(id).slice(index);
  const readyTasks = [...view.tasks.byService(id)].filter(({ running_since }) => running_since !== '');
  return revisions.some(
    ({ spec, outcome }) =>
      outcome === 'well' || readyTasks.some((task) => isSameTaskTemplate(task.spec, spec.task_template)),
  );
}

export const describeOlderDatabase = ({ caller, older, newer }: OlderDatabase): string =>
  `${caller} would get older data from the ${formatLocation(older)} of ${older.service}, which it has called before, ` +
  `though it has since used the ${formatLocation(newer)} of ${newer.service}`;
