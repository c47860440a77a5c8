/**
 * The payload remover: deletes secrets and configs (payloads) that a user removed while tasks still used them, or a
 * rollback could still need them. Until then, such a payload is kept without a name. If a service rolls back to it, it
 * gets its name back, unless another payload has taken the name.
 *
 * - Owns: nothing. It completes removals that PayloadApi has begun.
 * - Watches: services and tasks that begin or stop using a removed payload.
 * - Writes: the deletion of removed payloads, or their names.
 * - Never: deletes a payload that a service or a task uses.
 */
import { secretsOf, type SecretUser } from '../../../model/route/secrets.js';
import { isJob } from '../../../model/service/mode.js';
import { isTerminal } from '../../../model/task/state.js';
import type { Config, Secret, ServiceSpec } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { payloadsOf, usersOf } from '../../rules/specs/payloads.js';
import { isRemoved, referencedIds, type PayloadKind } from '../../store/references.js';
import type { StoreChange, StoreEvent, StoreView } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';

const KINDS = ['secret', 'config'] as const satisfies readonly PayloadKind[];

export class PayloadRemover extends KeyedLoop {
  readonly name = 'payload-remover';

  protected async reconcile(id: string): Promise<void> {
    await this.options.store.update((view) =>
      KINDS.flatMap((kind) => {
        const object = removed(view, kind, id);
        if (!object) return [];
        const users = usersOf(view, kind, id);
        if (users.length === 0)
          return mayReturn(view, kind, id) ? [] : [{ action: 'remove', kind, object } as StoreChange];
        const name = users.map(({ spec }) => nameIn(spec, kind, id)).find((one) => one !== undefined);
        if (name === undefined || payloadsOf(view, kind).byName(name)) return [];
        return [{ action: 'update', kind, object: { ...object, spec: { ...object.spec, name } } } as StoreChange];
      }),
    );
  }
  protected enqueueAll(): void {
    const { secrets, configs } = this.options.store.view;
    for (const payload of [...secrets.values(), ...configs.values()]) if (isRemoved(payload)) this.enqueue(payload.id);
  }
  protected readonly watches: Watches = {
    // The last service or task that used the payload may have gone at the same time as the removal.
    secret: ({ object }) => isRemoved(object) && this.enqueue(object.id),
    config: ({ object }) => isRemoved(object) && this.enqueue(object.id),
    task: (event) =>
      event.action !== 'create' && hasEnded(event) && this.#enqueueUsed({ task_template: event.object.spec }),
    service: (event) => {
      if (event.action === 'create') return;
      for (const { spec, previous_spec: previous } of event.action === 'update'
        ? [event.old, event.object]
        : [event.object])
        for (const each of previous ? [spec, previous] : [spec]) this.#enqueueUsed(each);
    },
  };
  #enqueueUsed(spec: SecretUser): void {
    const { view } = this.options.store;
    for (const kind of KINDS) for (const id of referencedIds(spec, kind)) if (removed(view, kind, id)) this.enqueue(id);
  }
}

function removed(view: StoreView, kind: PayloadKind, id: string): Secret | Config | undefined {
  const payload = payloadsOf(view, kind).get(id);
  return payload && isRemoved(payload) ? payload : undefined;
}

/**
 * Whether a service may still roll back to a previous specification that uses the payload. Right after a change, the
 * service has no update status yet.
 */
const mayReturn = (view: StoreView, kind: PayloadKind, id: string): boolean =>
  [...view.services.values()].some(
    ({ spec, previous_spec: previous, update_status: status }) =>
      !status && !isJob(spec) && previous && referencedIds(previous, kind).includes(id),
  );

/** Returns the name by which the specification refers to the secret or config. */
function nameIn(spec: ServiceSpec, kind: PayloadKind, id: string): string | undefined {
  const { configs } = spec.task_template.container_spec;
  return kind === 'secret'
    ? secretsOf(spec).find((one) => one.secret_id === id)?.secret_name
    : configs.find((one) => one.config_id === id)?.config_name;
}

const hasEnded = (event: Extract<StoreEvent, { kind: 'task' }>): boolean =>
  event.action === 'remove' ||
  (event.action === 'update' && isTerminal(event.object.status.state) && !isTerminal(event.old.status.state));
