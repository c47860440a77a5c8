/** The managers' API for secrets and configs, which are together called "payloads". */
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { mapLazily } from '../../../lib/listing.js';
import type { Random } from '../../../lib/random.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { MatchSecretRequest } from '../../../proto/gen/swarm/v1/MatchSecretRequest.js';
import type { RemoveSecretRequest } from '../../../proto/gen/swarm/v1/RemoveSecretRequest.js';
import { makeConfig, makeSecret, isSameMessage } from '../../../proto/objects.js';
import type { Config, Secret } from '../../../proto/types.js';
import { filterSecretsOrConfigs } from '../../rules/objects/filters.js';
import { withoutData } from '../../rules/objects/redact.js';
import { buildTombstoneWrites } from '../../rules/objects/tombstones.js';
import { resolveConfig, resolveSecret } from '../../rules/objects/resolve.js';
import { assertVersion } from '../../rules/objects/versions.js';
import {
  checkLabelsOnly,
  checkPayload,
  checkPayloadUnused,
  isUsedOnlyByOldVersions,
  getPayloadTable,
  isSameData,
} from '../../rules/specs/payloads.js';
import { isPayloadListed, type PayloadObjectKind } from '../../store/references.js';
import { fitTransaction } from '../../store/transaction.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';

/** What differs between secrets and configs. */
interface PayloadType<T extends Secret | Config> {
  kind: PayloadObjectKind;
  make: (input: { id?: string; spec: T['spec'] | null }) => T;
  resolve: (view: StoreView, ref: string) => T;
  /** Returns the object as the response to a request for this single object may show it. */
  redact: (object: T) => T;
}

const SECRET: PayloadType<Secret> = { kind: 'secret', make: makeSecret, resolve: resolveSecret, redact: withoutData };
const CONFIG: PayloadType<Config> = {
  kind: 'config',
  make: makeConfig,
  resolve: resolveConfig,
  redact: (config) => config,
};

interface Options {
  store: Store;
  random: Random;
}

/** No response contains the data of a secret. The managers send it only to nodes whose tasks use it. */
export const createSecretApi = (options: Options): PayloadApi<Secret> => new PayloadApi(options, SECRET);
export const createConfigApi = (options: Options): PayloadApi<Config> => new PayloadApi(options, CONFIG);

/** Serves the users' requests for secrets, or for configs. */
class PayloadApi<T extends Secret | Config> {
  readonly #store: Store;
  readonly #random: Random;
  readonly #type: PayloadType<T>;

  constructor({ store, random }: Options, type: PayloadType<T>) {
    this.#store = store;
    this.#random = random;
    this.#type = type;
  }

  get(ref: string): T {
    return this.#type.redact(this.#resolve(ref));
  }

  /**
   * Leaves out objects that users do not see: removed ones that old tasks still need, and the internal secrets that
   * hold a stack's variables.
   */
  list(request: ListRequest): Iterable<T> {
    const { view } = this.#store;
    const payloads = getPayloadTable(view, this.#type.kind).values() as Iterable<T>;
    const matching = filterSecretsOrConfigs(payloads, request).filter(isPayloadListed);
    return mapLazily(matching, request.with_data ? this.#type.redact : withoutData);
  }

  /** Throws INVALID_SPEC, INVALID_TEMPLATE, LIMIT_REACHED, NAME_CONFLICT. */
  async create({ spec }: { spec: T['spec'] | null }): Promise<T> {
    const { kind, make } = this.#type;
    const object = make({ id: generateId(this.#random), spec });
    checkPayload(kind, object.spec);
    const { name } = object.spec;
    await this.#store.update((view) => {
      if ((kind === 'secret' ? view.secrets : view.configs).byName(name))
        throw swarmError('NAME_CONFLICT', { kind, name });
      return [this.#toChange('create', object)];
    });
    return this.get(object.id);
  }

  /**
   * Changes labels only, since changed data would not reach tasks that have already read it. Throws LABELS_ONLY,
   * OUT_OF_DATE.
   */
  async update({ ref, version, spec }: { ref: string; version: number; spec: T['spec'] | null }): Promise<T> {
    const { kind, make } = this.#type;
    const requested = make({ spec }).spec;
    const { id } = this.#resolve(ref);
    await this.#store.update((view) => {
      const stored = this.#type.resolve(view, id);
      checkLabelsOnly(kind, stored.spec, requested);
      assertVersion(stored, version, kind);
      const { labels } = requested;
      if (isSameMessage(labels, stored.spec.labels)) return [];
      return [this.#toChange('update', { ...stored, spec: { ...stored.spec, labels } })];
    });
    return this.get(id);
  }

  /**
   * Throws IN_USE if the object is still used. With `when_unused`, an object that only old tasks or a possible rollback
   * still need is accepted too. It loses its name now, and another loop of the leader (PayloadRemover) deletes it
   * later.
   */
  async remove({ ref, when_unused }: RemoveSecretRequest): Promise<void> {
    const { kind } = this.#type;
    const { id } = this.#resolve(ref);
    await this.#store.update((view) => {
      const stored = this.#type.resolve(view, id);
      const tombstoneWrites = buildTombstoneWrites(view, { [kind]: stored });
      // The tombstone, a stored copy of the removed object, lets a rollback undo the removal of a stack. It is dropped
      // if it does not fit into the transaction, as for a very large config that another stack's tasks still use.
      if (when_unused && isUsedOnlyByOldVersions(view, kind, id))
        return fitTransaction([
          this.#toChange('update', { ...stored, spec: { ...stored.spec, name: '' } }),
          ...tombstoneWrites,
        ]);
      checkPayloadUnused(view, kind, stored);
      return [this.#toChange('remove', stored), ...tombstoneWrites];
    });
  }

  /** Whether the object has exactly this data. This lets a repeated deploy detect a changed file. */
  match({ ref, data }: MatchSecretRequest): boolean {
    return isSameData(this.#resolve(ref).spec.data, data);
  }

  #resolve(ref: string): T {
    return this.#type.resolve(this.#store.view, ref);
  }
  #toChange(action: StoreChange['action'], object: T): StoreChange {
    return { action, kind: this.#type.kind, object } as StoreChange;
  }
}
