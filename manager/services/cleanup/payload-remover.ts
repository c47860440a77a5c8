/**
 * The leader's loop that finishes the removal of secrets and configs ("payloads"). If a user removes one while tasks
 * still use it, or a rollback could still need it, the API only clears its name, which marks it as removed. This loop
 * deletes it once no service or task uses it. If a service rolls back to it instead, the loop gives it its name back,
 * unless another payload has taken the name.
 */
import { listSecretRefs, type SecretUser } from '../../../model/route/secrets.js';
import { isJob } from '../../../model/service/mode.js';
import { isTerminal } from '../../../model/task/state.js';
import type { Config, Secret, ServiceSpec } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { getPayloadTable, listPayloadUsers } from '../../rules/specs/payloads.js';
import { isPayloadRemoved, listReferencedIds, type PayloadObjectKind } from '../../store/references.js';
import type { StoreChange, StoreEvent, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';

const KINDS = ['secret', 'config'] as const satisfies readonly PayloadObjectKind[];

export class PayloadRemover extends KeyedLoop {
  readonly name = 'payload-remover';

  protected async reconcile(id: string): Promise<void> {
    await this.options.store.update((view) =>
      KINDS.flatMap((kind) => {
        const object = findRemovedPayload(view, kind, id);
        if (!object) return [];
        const users = listPayloadUsers(view, kind, id);
        if (users.length === 0)
          return mayRollBackTo(view, kind, id) ? [] : [{ action: 'remove', kind, object } as StoreChange];
        const name = users.map(({ spec }) => findReferenceName(spec, kind, id)).find((one) => one !== undefined);
        if (name === undefined || getPayloadTable(view, kind).byName(name)) return [];
        return [{ action: 'update', kind, object: { ...object, spec: { ...object.spec, name } } } as StoreChange];
      }),
    );
  }
  protected enqueueAll(): void {
    const { secrets, configs } = this.options.store.view;
    for (const payload of [...secrets.values(), ...configs.values()])
      if (isPayloadRemoved(payload)) this.enqueue(payload.id);
  }
  protected readonly watches: StoreEventHandlers = {
    // Check a payload as soon as it is removed, since the last service or task that used it may have gone at the same
    // time.
    secret: ({ object }) => isPayloadRemoved(object) && this.enqueue(object.id),
    config: ({ object }) => isPayloadRemoved(object) && this.enqueue(object.id),
    task: (event) =>
      event.action !== 'create' && isTaskEnd(event) && this.#enqueueUsed({ task_template: event.object.spec }),
    service: (event) => {
      if (event.action === 'create') return;
      for (const { spec, previous_spec: previous } of event.action === 'update'
        ? [event.old, event.object]
        : [event.object])
        for (const usedSpec of previous ? [spec, previous] : [spec]) this.#enqueueUsed(usedSpec);
    },
  };
  #enqueueUsed(spec: SecretUser): void {
    const { view } = this.options.store;
    for (const kind of KINDS)
      for (const id of listReferencedIds(spec, kind)) if (findRemovedPayload(view, kind, id)) this.enqueue(id);
  }
}

/** Returns the secret or config if a user has removed it, and it is only kept without a name. */
function findRemovedPayload(view: StoreView, kind: PayloadObjectKind, id: string): Secret | Config | undefined {
  const payload = getPayloadTable(view, kind).get(id);
  return payload && isPayloadRemoved(payload) ? payload : undefined;
}

/**
 * Whether a service may still roll back to a previous specification that uses the payload. That is assumed if it has no
 * update status, as is the case right after a change.
 */
const mayRollBackTo = (view: StoreView, kind: PayloadObjectKind, id: string): boolean =>
  [...view.services.values()].some(
    ({ spec, previous_spec: previous, update_status: status }) =>
      !status && !isJob(spec) && previous && listReferencedIds(previous, kind).includes(id),
  );

/** Returns the name by which the specification refers to the secret or config. */
function findReferenceName(spec: ServiceSpec, kind: PayloadObjectKind, id: string): string | undefined {
  const { configs } = spec.task_template.container_spec;
  return kind === 'secret'
    ? listSecretRefs(spec).find((reference) => reference.secret_id === id)?.secret_name
    : configs.find((reference) => reference.config_id === id)?.config_name;
}

const isTaskEnd = (event: Extract<StoreEvent, { kind: 'task' }>): boolean =>
  event.action === 'remove' ||
  (event.action === 'update' && isTerminal(event.object.status.state) && !isTerminal(event.old.status.state));
