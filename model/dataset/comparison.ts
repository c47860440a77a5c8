/** Compares the directories of a whole stack before and after a change, and says which services continue others. */
import type { Service, ServiceSpec } from '../../proto/types.js';
import { isStaticPath } from '../directories/state.js';
import {
  hasSameDirectories,
  isSameLocation,
  listWritableMounts,
  type DataLocation,
  type TrackedMount,
} from '../directories/write-records.js';
import { isMissingOrEmpty } from '../host-paths/entries.js';
import { STACK_LABEL } from '../labels.js';
import { fillPlaceholders } from '../variables/placeholders.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { findLackedData } from './admit.js';
import { getServiceMounts, keepsFiles, type ServiceMounts } from './service-mounts.js';
import { findPathState, hasChanged, isOpen, listOwnUses, listUses, type DataUse, type DataView } from './use.js';

export interface ProposedServices {
  /** The specifications to create, or to update if a service has the same name. */
  specs: readonly ServiceSpec[];
  remove_services: readonly string[];
  /** The services of the stack that its file lacks, and that stay. */
  orphans?: readonly string[];
}

export interface ComparisonView extends DataView {
  secrets: { get(id: string): { spec: { data: Uint8Array } } | undefined };
}

/** One service of a change. */
export interface ServiceChange {
  mounts: ServiceMounts;
  /** Undefined for a new service. */
  stored: Service | undefined;
  /** The services that a new one continues: it has their name or their data. */
  predecessors: string[];
  /** Its own uses, and those of its predecessors. */
  uses: DataUse[];
  /** Those that it has until the change. */
  before: DataUse[];
  /** Those of `before` that have data, and that it does not mount afterwards. */
  dropped: DataUse[];
  isKept: (use: DataUse) => boolean;
}

/** Whether the service gets other directories, or has them at other targets. */
export function changesMounts(stored: ServiceSpec | undefined, spec: ServiceSpec): boolean {
  const listTargets = (each: ServiceSpec): string =>
    getServiceMounts(each)
      .writable.map(({ target }) => target)
      .join();
  return !stored || !hasSameDirectories(stored, spec) || listTargets(stored) !== listTargets(spec);
}

/** Unlike `isSameLocation`, it reads a missing data folder as the top of the mount, and not as unknown. */
export const isSameDataFolder = (a: DataLocation, b: DataLocation): boolean =>
  isSameLocation(a, b) && (a.data_folder || '/') === (b.data_folder || '/');

export class StackComparison {
  readonly view: ComparisonView;
  readonly proposed: ProposedServices;
  /** The services whose mounts change. */
  readonly changes: ServiceChange[];
  /** The uses of the services that were removed, that the change removes, or that its file lacks. */
  readonly #leaving: DataUse[];
  /** The stored services that the change neither names nor leaves. */
  readonly #others: ServiceSpec[];

  constructor(view: ComparisonView, proposed: ProposedServices) {
    this.view = view;
    this.proposed = proposed;
    const { specs, remove_services, orphans = [] } = proposed;
    const changed = specs.filter((spec) => changesMounts(view.services.byName(spec.name)?.spec, spec));
    const stack = changed[0]?.labels[STACK_LABEL];
    const [named, gone] = [new Set(specs.map(({ name }) => name)), new Set([...remove_services, ...orphans])];
    this.#leaving = listUses(stack === undefined ? [] : view.datasets.byStack(stack)).filter(
      (use) =>
        use.stack === stack && !named.has(use.owner) && (gone.has(use.owner) || !view.services.byName(use.owner)),
    );
    this.#others = [...(stack === undefined ? [] : view.services.byStack(stack))]
      .map(({ spec }) => spec)
      .filter(({ name }) => !named.has(name) && !gone.has(name));
    this.changes = changed.map((spec) => this.#compareService(spec));
  }

  /** Returns the services that the stack has afterwards, beside this one. */
  listPeers({ name }: ServiceSpec): ServiceSpec[] {
    return [...this.proposed.specs, ...this.#others].filter((spec) => spec.name !== name);
  }

  /** Whether no service of the stack goes on writing to the directory. */
  isUnused(use: DataUse, specs = [...this.proposed.specs, ...this.#others]): boolean {
    return !specs.some((spec) => getServiceMounts(spec).writable.some((mount) => this.#keepsData(mount, use)));
  }

  /**
   * Returns the data whose place a new directory of the service may take: what the stack stops using with this change.
   * A new service may also replace one that is gone, or that the file lacks.
   */
  listUnused({ stored, mounts }: ServiceChange): DataUse[] {
    const isRemoved = ({ owner }: DataUse): boolean => this.proposed.remove_services.includes(owner);
    const isAwaited = (use: DataUse): boolean => {
      const owner = this.view.services.byName(use.owner);
      return owner !== undefined && findLackedData(this.view, owner).some(({ newer }) => newer === use);
    };
    const leaving = this.#leaving.filter((use) => (!stored || isRemoved(use)) && (use.is_bound || isAwaited(use)));
    return [...leaving, ...this.changes.flatMap(({ dropped }) => dropped)].filter(
      (use) =>
        this.#mayHaveData(use) && !mounts.all.some((mount) => mounts.isOriginal(mount, use)) && this.isUnused(use),
    );
  }

  /** Whether an earlier change has removed the use's service. */
  wasRemoved({ owner }: DataUse): boolean {
    return !this.view.services.byName(owner) && !this.proposed.specs.some(({ name }) => name === owner);
  }

  #compareService(spec: ServiceSpec): ServiceChange {
    const { view } = this;
    const [stored, mounts] = [view.services.byName(spec.name), getServiceMounts(spec)];
    const predecessors = stored ? [] : this.#listPredecessors(mounts);
    const uses = [spec.name, ...predecessors]
      .flatMap((name) => listOwnUses(view, name))
      .map((use) => (stored ? withUnsealedDataFolder(view, stored.spec, use, mounts) : use));
    // Data for which the tasks wait is still the service's, although its specification lacks it.
    const awaited = stored ? findLackedData(view, stored, { uses }).map(({ newer }) => newer) : [];
    const before = uses.filter((use) => use.is_bound || awaited.includes(use));
    const isMounted = mounts.createKeepTest(view, uses);
    const isKept = (use: DataUse): boolean =>
      isMounted(use) && mounts.all.some((mount) => this.#keepsData(mount, use) || mounts.isOriginal(mount, use));
    const dropped = before.filter((use) => !isKept(use) && this.#mayHaveData(use));
    return { mounts, stored, predecessors, uses, before, dropped, isKept };
  }

  #listPredecessors({ spec, writable }: ServiceMounts): string[] {
    const listStoredPeers = () => this.listPeers(spec).filter(({ name }) => this.view.services.byName(name));
    const isContinued = (use: DataUse): boolean =>
      use.service === spec.name ||
      (writable.some((mount) => isSameLocation(mount, use)) &&
        (!this.wasRemoved(use) || this.isUnused(use, listStoredPeers())));
    return [...new Set(this.#leaving.filter(isContinued).map(({ owner }) => owner))];
  }

  /** A database that is told to use another folder of its mount does not find its files. */
  #keepsData(mount: TrackedMount, use: DataUse): boolean {
    return isSameLocation(mount, use)
      ? isSameDataFolder(mount, use) || !mount.isWritable
      : keepsFiles(this.view, mount, use);
  }

  /** Without a recorded change, a directory may still have the files from before its first task. */
  #mayHaveData(use: DataUse): boolean {
    const state = findPathState(this.view, use);
    if (use.is_cache || state?.content === 'file') return false;
    // The node may have found the folder empty only before the task's first write.
    const isInService = use.is_bound && this.view.services.byName(use.owner) !== undefined;
    if (state && isMissingOrEmpty(state)) return isOpen(use) || (isInService && hasChanged(use));
    return hasChanged(use) || !isStaticPath(use.target);
  }
}

/**
 * A sealed variable hides the data folder of a use. If one of the next mounts names that same folder, as after the
 * variable has become plain, returns the use with it. Any other sealed value stays hidden.
 */
function withUnsealedDataFolder(view: ComparisonView, stored: ServiceSpec, use: DataUse, next: ServiceMounts): DataUse {
  const container = stored.task_template.container_spec;
  if (use.data_folder !== '' || container.variables.length === 0) return use;
  const readValue = (name: string): string | undefined => {
    const data = view.secrets.get(container.variables.find((each) => each.name === name)?.secret_id ?? '')?.spec.data;
    return data && Buffer.from(data).toString();
  };
  const fill = (texts: readonly string[]): string[] => texts.map((text) => fillPlaceholders(text, readValue));
  const { env, command, args } = container;
  const container_spec = { ...container, env: fill(env), command: fill(command), args: fill(args) };
  const task = buildFirstSlotTask(stored);
  const real = listWritableMounts({ ...task, spec: { ...task.spec, container_spec } }).find(
    (mount) => mount.target === use.target && isSameLocation(mount, use),
  );
  const isNamed = real && next.all.some((mount) => isSameDataFolder(mount, real));
  return isNamed ? { ...use, data_folder: real.data_folder } : use;
}
