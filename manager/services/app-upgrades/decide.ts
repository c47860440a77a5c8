/** Decides the next write for the app upgrades of a stack that wait for their backup or rehearsal. Pure. */
import { formatShortList } from '../../../lib/short-list.js';
import { awaitsRehearsal } from '../../../model/app-upgrade/rehearsal.js';
import { addUpgradeSet } from '../../../model/app-upgrade/sets.js';
import { hasStore } from '../../../model/app-upgrade/stores.js';
import { findStackBackupPolicy, findWrittenBackupPolicy } from '../../../model/stack/backup.js';
import { isPartialSet } from '../../../model/stack/partial-set.js';
import { isInFirstStart } from '../../../model/task/first-start.js';
import { stackAllows } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { StackBackup, StackOperation } from '../../../proto/types.js';
import { buildServiceUpdate } from '../../rules/specs/service-writes.js';
import { computeUpgradeCoverage } from '../../rules/specs/upgrade-coverage.js';
import { listNeighbors } from '../../rules/tasks/app-data.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { listSetDestinations, listVolumeRepositories } from '../backup-sets/catalog.js';
import { listBackupSetVolumes } from '../backup-sets/contents.js';
import { beginStackOperation, getStackRecord, writeStackRecord } from '../backup-sets/record.js';
import { listStackServices } from '../deploys/stack.js';
import { listHeldUpgrades, type HeldUpgrade } from './held.js';
import { advanceRehearsal, cancelAbandonedRehearsal } from './rehearsal.js';

/** Returns the writes for one upgrade. Call it again after each commit. */
export function decideUpgradeGates(context: ReconcileContext, stack: string): StoreChange[] {
  const record = getStackRecord(context.view, stack);
  const held = listHeldUpgrades(context, stack);
  for (const upgrade of held) {
    const changes = advanceGate(context, record, upgrade);
    if (changes.length > 0) return changes;
  }
  // A user has taken the upgrade back, or has skipped its backup. That must not pause the stack any more.
  const running = findUpgradeBackup(record);
  return running && held.length === 0
    ? [writeStackRecord(context.view, { ...record, operation: { ...running, cancelled: true } })]
    : cancelAbandonedRehearsal(context.view, stack, held);
}

const findUpgradeBackup = ({ operation }: StackBackup): StackOperation | undefined =>
  operation?.precedes_upgrade && !operation.cancelled ? operation : undefined;

function advanceGate(context: ReconcileContext, record: StackBackup, upgrade: HeldUpgrade): StoreChange[] {
  const { gate } = upgrade;
  if (gate.phase === 'rehearsing') return advanceRehearsal(context, record, upgrade);
  if (record.operation?.id === gate.backup_id) return [];
  const ended = record.history.find(({ id }) => id === gate.backup_id);
  if (ended) return concludeGate(context, record, upgrade, ended);
  const adoption = adoptBackupSettings(context, record.id, upgrade);
  if (adoption.length > 0) return adoption;
  // Docker's clients update the services of a stack one by one, and one set serves them all.
  const running = findUpgradeBackup(record);
  if (running) return upgrade.writeGate({ ...gate, backup_id: running.id });
  if (!stackAllows(record, 'urgent backup') || isAnotherConverting(context.view, record.id, upgrade)) return [];
  const input = { id: context.newId(), kind: 'backup', precedes_upgrade: true } as const;
  return [
    ...beginStackOperation(context, record, 'urgent backup', input),
    ...upgrade.writeGate({ ...gate, backup_id: input.id }),
  ];
}

/**
 * Gives the running services the `x-backup` that comes with the upgrade, so that its set is made by these settings, and
 * lies where a restore will look. That restarts no task.
 */
function adoptBackupSettings(context: ReconcileContext, stack: string, { specs }: HeldUpgrade): StoreChange[] {
  const services = listStackServices(context.view, stack);
  const isWritten = findWrittenBackupPolicy(services) !== undefined;
  const arriving = specs.find(({ stack_backup }) => stack_backup)?.stack_backup;
  if (isWritten || (!arriving && findStackBackupPolicy(services, context.view.cluster()))) return [];
  return services.flatMap((service) => {
    // A service that the deploy removes has data too.
    const { stack_backup, backup_opt_out } = specs.find(({ name }) => name === service.spec.name) ?? {
      stack_backup: arriving ? { ...arriving, excluded: service.spec.backup_opt_out?.sources ?? [] } : null,
      backup_opt_out: null,
    };
    const spec = { ...service.spec, stack_backup, backup_opt_out };
    return isSameMessage(spec, service.spec) ? [] : buildServiceUpdate(context, service, spec, {});
  });
}

/** The pause of the backup could end that conversion halfway. The upgrade ends those of its own services anyway. */
function isAnotherConverting(view: StoreView, stack: string, upgrade: HeldUpgrade): boolean {
  const converting = listStackServices(view, stack).filter(({ id }) =>
    [...view.tasks.byService(id)].some(isInFirstStart),
  );
  return converting.some(({ spec }) => !upgrade.listUpgraded().some(({ name }) => name === spec.name));
}

const adviseOnSkipping = ({ isManualUpdate }: HeldUpgrade): string =>
  `With ${isManualUpdate ? '"swarm service update"' : '"swarm stack deploy"'}, --no-backup skips it`;

function concludeGate(
  { view, now }: ReconcileContext,
  record: StackBackup,
  upgrade: HeldUpgrade,
  backup: StackOperation,
): StoreChange[] {
  const failure = explainUnusableBackup(view, upgrade, backup);
  if (failure !== undefined && isRoutineRelease(view, record.id, upgrade) && backup.state !== 'cancelled')
    return upgrade.writeGate({ ...upgrade.gate, phase: 'passed', backup_id: '' });
  // Without a backup there would be no rehearsal either.
  const advice = upgrade.gate.rehearses ? '' : `. ${adviseOnSkipping(upgrade)}`;
  if (failure !== undefined) return upgrade.fail(`the backup before the upgrade ${failure}${advice}`);
  if (awaitsRehearsal(upgrade.gate)) return upgrade.writeGate({ ...upgrade.gate, phase: 'rehearsing' });
  const { id, time, target } = backup.set;
  const set = {
    id,
    time,
    target,
    is_partial: isPartialSet(backup.set),
    volume_repositories: listVolumeRepositories(view, backup.set, listBackupSetVolumes(view, record.id)),
    set_repositories: (isBuiltIn(backup.set) ? listSetDestinations(view, backup.set) : []).flatMap(
      ({ held }) => held?.id ?? [],
    ),
  };
  const upgrade_sets = addUpgradeSet(record, set, listStackServices(view, record.id), now);
  return [
    writeStackRecord(view, { ...record, upgrade_sets }),
    ...upgrade.writeGate({ ...upgrade.gate, phase: 'passed' }),
  ];
}

/**
 * A failed backup must not keep services without a store from being released if no user has asked for backups, or if the
 * change may be from Docker's client, which has no flag to skip them.
 */
const isRoutineRelease = (view: StoreView, stack: string, upgrade: HeldUpgrade): boolean =>
  !upgrade.gate.rehearses &&
  (upgrade.isManualUpdate || isBuiltIn(findStackBackupPolicy(view.services.byStack(stack), view.cluster()))) &&
  upgrade.listUpgraded().every((spec) => !hasStore(view, spec));

/** A suspect set counts: its data has shrunk, but it is the data that the upgrade gets. */
function explainUnusableBackup(view: StoreView, upgrade: HeldUpgrade, backup: StackOperation): string | undefined {
  if (backup.state !== 'succeeded')
    return `${backup.state === 'cancelled' ? 'was cancelled' : 'has failed'}: ${backup.message}`;
  const owners = upgrade
    .listUpgraded()
    .flatMap((spec) => computeUpgradeCoverage(view, spec, listNeighbors(view, spec, upgrade.specs)).covered)
    .map(({ owner }) => owner.name);
  const lacking = backup.set.missing_volumes.flatMap(({ id, reason }) => {
    const volume = view.volumes.get(id);
    const isNeeded = volume && [...volume.services, ...volume.spread_services].some((name) => owners.includes(name));
    return isNeeded ? { name: volume.name, reason } : [];
  });
  const [first] = lacking;
  return first && `lacks the data in ${formatShortList(lacking.map(({ name }) => name))}: ${first.reason}`;
}
