/**
 * The leader's loop that deletes unused old values of stack variables. The cluster stores variables for a stack, and
 * keeps each value in a secret whose name contains the stack's name. An old value stays as long as a rollback may need
 * it: while a revision or a removed service refers to it. The loop's keys are stack names.
 *
 * - Owns: which values are kept.
 * - Watches: the variables of stacks (`variable_set`); removals of services, tasks and revisions that refer to values;
 *   the end of restores.
 * - Writes: removals of the secrets that hold these values.
 * - Never: removes a current value, or a value that a service, a task, a revision or a restore refers to.
 */
import { isTerminal } from '../../../model/task/state.js';
import { parseVariableSecretName } from '../../../model/variables/names.js';
import { getStackActivity } from '../../../model/volume/activity.js';
import type { Secret, TaskSpec } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { listStoredValues, listNeededValueIds, listValueIds } from '../../rules/objects/variables.js';
import type { StoreView } from '../../store/kinds.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreEventHandlers } from '../../store/watches.js';

export class VariableValueRemover extends KeyedLoop {
  readonly name = 'value-remover';

  protected async reconcile(stack: string): Promise<void> {
    await this.options.store.update((view) =>
      fitTransaction(listUnusedValues(view, stack).map((object) => ({ action: 'remove', kind: 'secret', object }))),
    );
  }

  protected enqueueAll(): void {
    for (const { spec } of this.options.store.view.secrets.values()) this.#enqueueOwningStack(spec.name);
  }

  protected readonly watches: StoreEventHandlers = {
    variable_set: ({ object }) => this.enqueue(object.id),
    stack_backup: ({ action, object }) => (action === 'remove' || !getStackActivity(object)) && this.enqueue(object.id),
    // Run again after a removal: one transaction may not have had room for all unused values.
    secret: ({ action, object }) => action === 'remove' && this.#enqueueOwningStack(object.spec.name),
    stack_revision: ({ action, object }) =>
      action === 'remove' && listNeededValueIds(object).length > 0 && this.enqueue(object.stack),
    service_revision: ({ action, object }) => action === 'remove' && this.#enqueueUsed(object.spec.task_template),
    service: ({ action, object }) => action === 'remove' && this.#enqueueUsed(object.spec.task_template),
    removed_object: ({ action, object }) =>
      action === 'remove' && object.service && this.#enqueueUsed(object.service.spec.task_template),
    task: ({ action, object }) => action === 'remove' && this.#enqueueUsed(object.spec),
  };

  #enqueueUsed({ container_spec }: TaskSpec): void {
    this.#enqueueOwningStack(container_spec.variables[0]?.secret_name ?? '');
  }
  #enqueueOwningStack(secretName: string): void {
    const value = parseVariableSecretName(secretName);
    if (value) this.enqueue(value.stack);
  }
}

/**
 * Returns the secrets with values that nothing refers to. `services.byPayload` finds the services whose current or
 * previous specification names a secret.
 */
function listUnusedValues(view: StoreView, stack: string): Secret[] {
  // Keep everything while a backup or restore of the stack runs (`getStackActivity`): a restore stores its values long
  // before anything refers to them.
  if (getStackActivity(view.stackBackups.get(stack))) return [];
  const services = [...view.services.byStack(stack)];
  const specs = [
    ...view.removedObjects.byStack(stack).flatMap(({ service }) => service?.spec ?? []),
    ...services.flatMap(({ id }) => view.serviceRevisions.byService(id).map(({ spec }) => spec)),
    ...services.flatMap(({ id }) =>
      [...view.tasks.byService(id)]
        .filter(({ status }) => !isTerminal(status.state))
        .map(({ spec }) => ({ task_template: spec })),
    ),
  ];
  const used = new Set([
    ...(view.variableSets.get(stack)?.secret_ids ?? []),
    ...view.stackRevisions.byStack(stack).flatMap(listNeededValueIds),
    ...specs.flatMap(listValueIds),
  ]);
  return listStoredValues(view, stack).filter(
    ({ id }) => !used.has(id) && [...view.services.byPayload(id)].length === 0,
  );
}
