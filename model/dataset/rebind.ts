/** Decides which data a change gives its services, and what they give up for it. */
import { limits } from '../../lib/limits.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import { isHostFolder } from '../directories/directory.js';
import { STACK_LABEL } from '../labels.js';
import { findLackedData, getDataEpoch, hasServed, type LackedData } from './admit.js';
import { StackComparison, type ComparisonView, type ProposedServices, type ServiceChange } from './comparison.js';
import { findLeftData, type LeftData } from './left-data.js';
import { getServiceMounts } from './service-mounts.js';
import { hasChanged, isOpen, listOwnUses, type DataUse, type DataView } from './use.js';

/** A person is asked about any data that the change may leave. The leader, which rolls back, minds only served data. */
export type ChangeActor = 'user' | 'rollback';

export type DataBinding = Pick<Service, 'data_epoch' | 'gives_up_no_data' | 'former_services'>;

/** What a change does to the data of its services. */
export interface Rebinding {
  /** Those for which `getConsentCode` returns a code refuse the change, unless a user accepts them. */
  findings: LeftData[];
  /** By name, for the services whose directories change. */
  bindings: Map<string, DataBinding>;
}

/** `epoch` is the lowest that the new bindings get. With `only`, the other services of the change are just its context. */
export function rebind(
  view: ComparisonView,
  proposed: ProposedServices,
  actor: ChangeActor,
  epoch: number,
  only?: string,
): Rebinding {
  const comparison = new StackComparison(view, proposed);
  const results = comparison.changes
    .filter(({ mounts }) => (only ?? mounts.spec.name) === mounts.spec.name)
    .map((change) => {
      const guessed = findLeftData(comparison, change);
      const binding = bindService(view, change, guessed, actor, epoch);
      const findings = actor === 'user' ? guessed : listServedLosses(comparison, change, guessed, binding);
      return { name: change.mounts.spec.name, binding, findings };
    });
  return {
    findings: [
      ...results.flatMap(({ findings }) => findings),
      ...(only ? [] : listUndoneReplacements(view, proposed, actor)),
    ],
    bindings: new Map(results.map(({ name, binding }) => [name, binding])),
  };
}

/** Returns the question that a finding raises, or undefined if the change may well be right. */
export function getConsentCode(view: DataView, { kind, spec }: LeftData): 'OLDER_DATA' | 'EMPTY_DATA' | undefined {
  if (kind === 'older') return 'OLDER_DATA';
  if (kind === 'older_files' || kind === 'foreign' || kind === 'retargeted') return undefined;
  // Outside of a stack, nothing but the name connects a new service with a removed one.
  return STACK_LABEL in spec.labels || view.services.byName(spec.name) ? 'EMPTY_DATA' : undefined;
}

/** Returns the binding with which a user gives up all that the service lacks now. */
export const giveUpLackedData = (view: DataView, stored: Service, epoch: number): DataBinding => ({
  data_epoch: computeEpoch(listOwnUses(view, stored.spec.name), stored, epoch),
  gives_up_no_data: false,
  former_services: stored.former_services,
});

/** The leader's clock may have gone back. */
const computeEpoch = (uses: readonly DataUse[], stored: Service | undefined, epoch: number): number =>
  Math.min(
    Math.max(epoch, getDataEpoch(stored ?? { data_epoch: 0 }) + 1, ...uses.map(({ bound_epoch }) => bound_epoch + 1)),
    limits.data_epoch_max,
  );

function bindService(
  view: DataView,
  { stored, mounts, predecessors, uses, isKept }: ServiceChange,
  guessed: readonly LeftData[],
  actor: ChangeActor,
  epoch: number,
): DataBinding {
  const replaced = stored ? [] : guessed.map(({ left }) => left.owner).filter((name) => name !== mounts.spec.name);
  const formerNames = [...new Set([...predecessors, ...replaced])];
  const all = [...uses, ...replaced.flatMap((name) => listOwnUses(view, name))];
  if (!stored && all.length === 0 && mounts.writable.length === 0)
    return { data_epoch: 0, gives_up_no_data: false, former_services: [] };
  const data_epoch = computeEpoch(all, stored, epoch);
  const former_services = stored?.former_services ?? formerNames.map((name) => ({ name, epoch: data_epoch }));
  // A user gives up only what the store knows. An automatic rollback gives up nothing: a task may yet become ready.
  const isLeft = (use: DataUse): boolean =>
    (hasChanged(use) || isOpen(use)) && !(isKept(use) && mounts.reaches(view, use));
  const givesUp = (actor === 'user' || !stored) && (guessed.length > 0 || all.some(isLeft));
  return { data_epoch, gives_up_no_data: !givesUp, former_services };
}

/** Returns the data with which a ready task has served, and that the service would not find after a rollback. */
function listServedLosses(
  comparison: StackComparison,
  { stored, mounts, uses }: ServiceChange,
  guessed: readonly LeftData[],
  binding: DataBinding,
): LeftData[] {
  const { view } = comparison;
  const { spec } = mounts;
  // Only a person can know that a filled directory has the same data.
  const findings = guessed.map((each): LeftData =>
    each.kind === 'foreign' ? { ...each, kind: 'older', older: undefined } : each,
  );
  const served = findings.filter((finding) => {
    if (finding.kind === 'older') {
      // No rollback undoes the conversion of a folder, since the next deploy would take the volume again.
      const isConverted = finding.left.is_project_folder && isHostFolder(finding.mount);
      return (
        isConverted || hasServed(view, mounts, finding.left, finding.older?.bound_epoch ?? finding.left.given_up_epoch)
      );
    }
    const owner = view.services.byName(finding.left.owner);
    const epoch = finding.kind === 'covered' && owner ? owner.data_epoch - 1 : finding.left.given_up_epoch;
    return getConsentCode(view, finding) !== undefined && hasServed(view, mounts, finding.left, epoch);
  });
  const context = { uses, peers: comparison.listPeers(spec) };
  const lacked = stored ? findLackedData(view, { ...stored, ...binding, spec }, context) : [];
  return served.length > 0 ? served : lacked.map((each) => toLeftData(spec, each));
}

export const toLeftData = (spec: ServiceSpec, { newer: left, mount, older }: LackedData): LeftData =>
  mount ? { kind: 'older', spec, mount, older, left } : { kind: 'unmounted', spec, left };

/** A rename without `--prune` leaves both services. Removing the later one returns to the data of the earlier one. */
function listUndoneReplacements(view: DataView, proposed: ProposedServices, actor: ChangeActor): LeftData[] {
  const { specs, remove_services } = proposed;
  const isMounted = (use: DataUse): boolean => specs.some((spec) => getServiceMounts(spec).findWritable(use));
  return remove_services.flatMap((name) => {
    const formerNames = view.services.byName(name)?.former_services.map((former) => former.name) ?? [];
    const spec = specs.find((each) => formerNames.includes(each.name) && view.services.byName(each.name));
    if (!spec) return [];
    const mounts = getServiceMounts(spec);
    const uses = listOwnUses(view, name).filter(
      (use) =>
        use.is_bound &&
        !isMounted(use) &&
        (hasServed(view, mounts, use, 0) || (actor === 'user' && use.change_epoch > 0)),
    );
    return uses.slice(0, 1).flatMap((left): LeftData | [] => {
      const mount = mounts.findAt(left.target) ?? mounts.writable[0];
      const older = listOwnUses(view, spec.name).find((use) => use.is_bound && use.target === mount?.target);
      return mount ? { kind: 'older', spec, mount, older, left } : [];
    });
  });
}
