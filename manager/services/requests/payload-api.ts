import { swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import { mapLazily } from '../../../lib/listing.js';
import type { Random } from '../../../lib/random.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { MatchSecretRequest } from '../../../proto/gen/swarm/v1/MatchSecretRequest.js';
import type { RemoveSecretRequest } from '../../../proto/gen/swarm/v1/RemoveSecretRequest.js';
import { makeConfig, makeSecret, sameMessage } from '../../../proto/objects.js';
import type { Config, Secret } from '../../../proto/types.js';
import { filterPayloads } from '../../rules/objects/filters.js';
import { withoutData } from '../../rules/objects/redact.js';
import { keeping } from '../../rules/objects/removed.js';
import { resolveConfig, resolveSecret } from '../../rules/objects/resolve.js';
import { assertVersion } from '../../rules/objects/versions.js';
import {
  checkLabelsOnly,
  checkPayload,
  checkUnused,
  isLeftOver,
  payloadsOf,
  sameData,
} from '../../rules/specs/payloads.js';
import { isListed, type PayloadKind } from '../../store/references.js';
import { fitTransaction } from '../../store/transaction.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';

/** What differs between secrets and configs, the two kinds of payload. */
interface Payload<T extends Secret | Config> {
  kind: PayloadKind;
  make: (input: { id?: string; spec: T['spec'] | null }) => T;
  resolve: (view: StoreView, ref: string) => T;
  /** Returns the object as the response to a request for this single object may show it. */
  shown: (object: T) => T;
}

const SECRET: Payload<Secret> = { kind: 'secret', make: makeSecret, resolve: resolveSecret, shown: withoutData };
const CONFIG: Payload<Config> = { kind: 'config', make: makeConfig, resolve: resolveConfig, shown: (config) => config };

interface Options {
  store: Store;
  random: Random;
}

/** No response contains the data of a secret. The managers send it only to nodes whose tasks use it. */
export const secretApi = (options: Options): PayloadApi<Secret> => new PayloadApi(options, SECRET);
export const configApi = (options: Options): PayloadApi<Config> => new PayloadApi(options, CONFIG);

/** Serves the users' requests for secrets, or for configs. */
class PayloadApi<T extends Secret | Config> {
  readonly #store: Store;
  readonly #random: Random;
  readonly #payload: Payload<T>;

  constructor({ store, random }: Options, payload: Payload<T>) {
    this.#store = store;
    this.#random = random;
    this.#payload = payload;
  }

  get(ref: string): T {
    return this.#payload.shown(this.#stored(ref));
  }

  list(request: ListRequest): Iterable<T> {
    const { view } = this.#store;
    const all = payloadsOf(view, this.#payload.kind).values() as Iterable<T>;
    const found = filterPayloads(all, request).filter(isListed);
    return mapLazily(found, request.with_data ? this.#payload.shown : withoutData);
  }

  /** Throws INVALID_SPEC, INVALID_TEMPLATE, LIMIT_REACHED, NAME_CONFLICT. */
  async create({ spec }: { spec: T['spec'] | null }): Promise<T> {
    const { kind, make } = this.#payload;
    const object = make({ id: newId(this.#random), spec });
    checkPayload(kind, object.spec);
    const { name } = object.spec;
    await this.#store.update((view) => {
      if ((kind === 'secret' ? view.secrets : view.configs).byName(name))
        throw swarmError('NAME_CONFLICT', { kind, name });
      return [this.#change('create', object)];
    });
    return this.get(object.id);
  }

  /**
   * Changes labels only, since changed data would not reach tasks that have already read it. Throws LABELS_ONLY,
   * OUT_OF_DATE.
   */
  async update({ ref, version, spec }: { ref: string; version: number; spec: T['spec'] | null }): Promise<T> {
    const { kind, make } = this.#payload;
    const wanted = make({ spec }).spec;
    const { id } = this.#stored(ref);
    await this.#store.update((view) => {
      const stored = this.#payload.resolve(view, id);
      checkLabelsOnly(kind, stored.spec, wanted);
      assertVersion(stored, version, kind);
      const { labels } = wanted;
      if (sameMessage(labels, stored.spec.labels)) return [];
      return [this.#change('update', { ...stored, spec: { ...stored.spec, labels } })];
    });
    return this.get(id);
  }

  /**
   * Throws IN_USE. With `when_unused`, an object that only tasks or a possible rollback still need just loses its name,
   * and PayloadRemover deletes it later.
   */
  async remove({ ref, when_unused }: RemoveSecretRequest): Promise<void> {
    const { kind } = this.#payload;
    const { id } = this.#stored(ref);
    await this.#store.update((view) => {
      const stored = this.#payload.resolve(view, id);
      const kept = keeping(view, { [kind]: stored });
      // The tombstone lets a rollback undo the removal of a stack. It is dropped if it does not fit into the
      // transaction, as for a very large config that another stack's tasks still use.
      if (when_unused && isLeftOver(view, kind, id))
        return fitTransaction([this.#change('update', { ...stored, spec: { ...stored.spec, name: '' } }), ...kept]);
      checkUnused(view, kind, stored);
      return [this.#change('remove', stored), ...kept];
    });
  }

  /** Whether the object has exactly this data. This lets a repeated deploy detect a changed file. */
  match({ ref, data }: MatchSecretRequest): boolean {
    return sameData(this.#stored(ref).spec.data, data);
  }

  #stored(ref: string): T {
    return this.#payload.resolve(this.#store.view, ref);
  }
  #change(action: StoreChange['action'], object: T): StoreChange {
    return { action, kind: this.#payload.kind, object } as StoreChange;
  }
}
