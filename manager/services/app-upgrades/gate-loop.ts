/**
 * The leader's loop that takes app upgrades through their gates. Its keys are the names of stacks.
 *
 * - Owns: the gates of revisions and services; the `upgrade_sets` of a stack; the end of a volume's `upgrade_pause`.
 * - Watches: revisions and services with a closed gate; the backup records of stacks; the end of a first start.
 * - Writes: the backup and the rehearsal before an upgrade. If one fails, the end of the deploy, or the service's former
 *   specification.
 * - Never: restores anything but a rehearsal's copy.
 */
import type { Millis } from '../../../lib/clock.js';
import { isRevisionHeldAtGate, isServiceHeldAtGate } from '../../../model/app-upgrade/state.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { parseRehearsalStackName } from '../../../model/stack/backup.js';
import { isInFirstStart } from '../../../model/task/first-start.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { generateOperationId } from '../backup-sets/record.js';
import { STARTUP_DELAY } from '../backup-sets/set-loop.js';
import { decideUpgradeGates } from './decide.js';
import { endUpgradePauses, listPausedVolumes } from './pause.js';

/** A rehearsal runs in the backup record of the stack's copy. */
const listAffectedStacks = (recordId: string): string[] => [recordId, parseRehearsalStackName(recordId) ?? []].flat();

/** A pause is short, and many kinds of events can end it. */
const PAUSE_POLL_INTERVAL: Millis = 500;

export class UpgradeGateLoop extends KeyedLoop {
  readonly name = 'upgrade-gates';

  protected async reconcile(stack: string): Promise<void> {
    const { store, clock, random } = this.options;
    await store.update((view) => {
      const changes = decideUpgradeGates({ view, now: clock.now(), newId: () => generateOperationId(random) }, stack);
      if (changes.length > 0) this.enqueue(stack);
      return changes;
    });
    if (listPausedVolumes(store.view, stack).length === 0) return;
    await store.update((view) => endUpgradePauses({ view, now: clock.now() }, stack));
    this.enqueueAfter(stack, PAUSE_POLL_INTERVAL);
  }

  /** A stack whose backups begin with its upgrade has no backup record yet. A rehearsal's copy may have nothing else. */
  protected enqueueAll(): void {
    const { services, stackBackups } = this.options.store.view;
    const deployed = Array.from(services.values(), ({ spec }) => spec.labels[STACK_LABEL] ?? []).flat();
    const recorded = [...stackBackups.values()].flatMap(({ id }) => listAffectedStacks(id));
    for (const stack of new Set([...deployed, ...recorded])) this.enqueueAfter(stack, STARTUP_DELAY);
  }

  protected readonly watches: StoreEventHandlers = {
    stack_backup: ({ object }) => listAffectedStacks(object.id).forEach((stack) => this.enqueue(stack)),
    volume: ({ object: { upgrade_pause: pause } }) => pause && this.enqueue(pause.stack),
    stack_revision: ({ object }) => isRevisionHeldAtGate(object) && this.enqueue(object.stack),
    task: (event) => {
      if (!isInFirstStart(event.action === 'update' ? event.old : event.object)) return;
      const stack = this.options.store.view.services.get(event.object.service_id)?.spec.labels[STACK_LABEL];
      // The task of a removed service does not name its stack.
      if (stack === undefined) this.enqueueAll();
      else this.enqueue(stack);
    },
    service: (event) => {
      const wasHeld = event.action === 'update' && isServiceHeldAtGate(event.old);
      if (wasHeld || isServiceHeldAtGate(event.object)) this.enqueue(event.object.spec.labels[STACK_LABEL] ?? '');
    },
  };
}
