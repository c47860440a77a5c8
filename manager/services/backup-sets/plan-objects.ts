/**
 * Plans the networks, secrets, configs and variables that the services of a backup set need when it is restored in this
 * cluster. Matching objects are reused and missing ones are created; an existing object is never changed. Variables are
 * the values, as in a .env file, that the cluster keeps for a stack, and each is stored as a secret. Pure.
 */
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { COPY_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { withSuccessors } from '../../../model/revision/successors.js';
import { BASE_LABEL, isVersionName, VERSION_LABEL, formatVersionName } from '../../../model/stack/payload-versions.js';
import { isVariableSecret } from '../../../model/variables/names.js';
import type { ObjectName } from '../../../proto/gen/swarm/v1/ObjectName.js';
import type { RestoreStackResponse } from '../../../proto/gen/swarm/v1/RestoreStackResponse.js';
import { makeConfig, makeNetwork, makeSecret, isSameMessage } from '../../../proto/objects.js';
import type { Config, Network, Secret, ServiceSpec, SetManifest } from '../../../proto/types.js';
import { createPendingRemovalError } from '../../rules/networks/network-users.js';
import {
  toVariableValue,
  hasValue,
  listStoredValues,
  createValueSecret,
  readStackVariables,
} from '../../rules/objects/variables.js';
import { checkPayload, getPayloadTable, isSameData } from '../../rules/specs/payloads.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { checkNetworkFree, validateNetworkSpec } from '../../rules/validate/network-spec.js';
import { createEmptyTables } from '../../store/kinds.js';
import type { PayloadObjectKind } from '../../store/references.js';
import type { StoreChange, StoreView } from '../../store/types.js';

export type RestoreStep = RestoreStackResponse['steps'][number];
type BackedUpObjects = Pick<SetManifest, 'networks' | 'secrets' | 'configs' | 'variables'>;
type SecretOrConfig = Secret | Config;

export class RestoreObjectPlan {
  readonly creations: StoreChange[] = [];
  readonly steps: RestoreStep[] = [];
  /** The cluster store as it will be after `creations`. */
  readonly view: StoreView;
  /** The backup's variables, with the ids that their values have in this cluster. */
  readonly variables: SetManifest['variables'];
  readonly #context: ReconcileContext;
  readonly #stack: string;
  readonly #tables = createEmptyTables();
  /** Maps the id of each object in the backup to its counterpart in this cluster. */
  readonly successors = new Map<string, ObjectName>();

  /** Throws the validation errors of these objects, and STACK_RESTORE_IMPOSSIBLE. */
  constructor(context: ReconcileContext, stack: string, manifest: BackedUpObjects) {
    const { view } = context;
    const { networks, secrets, configs } = this.#tables;
    this.#context = context;
    this.#stack = stack;
    for (const network of view.networks.values()) networks.put(network);
    for (const secret of view.secrets.values()) secrets.put(secret);
    for (const config of view.configs.values()) configs.put(config);
    this.view = { ...view, networks, secrets, configs };
    for (const network of manifest.networks) this.#addStep('network', network, this.#planNetwork(network));
    this.variables = this.#planVariables(manifest);
    for (const secret of manifest.secrets.filter((candidate) => !isVariableSecret(candidate)))
      this.#addStep('secret', secret, this.#planSecretOrConfig('secret', secret));
    for (const config of manifest.configs) this.#addStep('config', config, this.#planSecretOrConfig('config', config));
  }

  /** Translates a service specification from the backup to the ids and names of this cluster. */
  resolve(spec: ServiceSpec): ServiceSpec {
    return withSuccessors(spec, (id) => must(this.successors.get(id), 'an object that a service of the set names'));
  }

  #addStep(
    kind: PayloadObjectKind | 'network',
    source: SecretOrConfig | Network,
    object: SecretOrConfig | Network,
  ): void {
    const { name } = object.spec;
    const table = this.#tables.getWritableTable(kind);
    const isNew = !table.get(object.id);
    if (isNew) {
      table.put(object);
      this.creations.push({ action: 'create', kind, object } as StoreChange);
    }
    const isInternal = 'internal' in object.spec && object.spec.internal;
    const detail =
      name !== source.spec.name ? `the former content of ${source.spec.name}` : isInternal ? 'internal' : '';
    this.steps.push({ kind, name, action: isNew ? 'create' : 'keep', detail });
    this.successors.set(source.id, { kind, id: object.id, name });
  }

  /**
   * A stack that is restored under another name (a copy) gets its own values, since a service may not refer to the
   * values of another stack.
   */
  #planVariables({ secrets, variables }: BackedUpObjects): SetManifest['variables'] {
    const stack = this.#stack;
    const storedValues = listStoredValues(this.view, stack);
    const { values: currentValues } = readStackVariables(this.view, stack);
    for (const source of secrets.filter(isVariableSecret)) {
      const value = { ...toVariableValue(source), stack };
      const current = currentValues.get(value.name);
      let object = [current, ...storedValues].find((secret) => secret && hasValue(secret, value));
      if (!object) {
        object = createValueSecret(this.#context.newId(), value, storedValues);
        storedValues.push(object);
        this.#tables.secrets.put(object);
        this.creations.push({ action: 'create', kind: 'secret', object });
      }
      this.successors.set(source.id, { kind: 'secret', id: object.id, name: object.spec.name });
      if (object !== current && variables?.secret_ids.includes(source.id))
        this.steps.push({ kind: 'variable', name: value.name, action: current ? 'replace' : 'create', detail: '' });
    }
    return (
      variables && { ...variables, secret_ids: variables.secret_ids.flatMap((id) => this.successors.get(id)?.id ?? []) }
    );
  }

  /**
   * Returns the existing network with this name, or a new one. `COPY_LABEL` marks a network of a stack that is restored
   * under another name.
   */
  #planNetwork({ spec }: Network): Network {
    const { view } = this;
    const stack = this.#stack;
    const stored = view.networks.byName(spec.name);
    if (stored?.pending_delete) throw createPendingRemovalError(view, stored, this.#context.now);
    if (
      stored &&
      COPY_LABEL in spec.labels &&
      (stored.spec.internal !== spec.internal || stored.spec.labels[STACK_LABEL] !== stack)
    ) {
      const why = `the network ${spec.name} exists with other settings. Remove the earlier copy with "swarm stack rm ${shellQuote(stack)}"`;
      throw swarmError('STACK_RESTORE_IMPOSSIBLE', { stack, why });
    }
    if (stored) return stored;
    const network = makeNetwork({ id: this.#context.newId(), spec });
    validateNetworkSpec(spec);
    checkNetworkFree(view, network, [...view.networks.values()]);
    return network;
  }

  /**
   * Returns the secret or config to use. If its name now has other content, the backup's content becomes a new version
   * that belongs to the stack, with a name such as `shop_key.v2`. Its "base name" is the name without that suffix.
   */
  #planSecretOrConfig(kind: PayloadObjectKind, { spec }: SecretOrConfig): SecretOrConfig {
    const stack = this.#stack;
    const allOfKind: SecretOrConfig[] = [...getPayloadTable(this.view, kind).values()];
    const baseName =
      spec.labels[STACK_LABEL] === stack ? (spec.labels[BASE_LABEL] ?? spec.name) : `${stack}_ext-${spec.name}`;
    const versions = allOfKind.filter(({ spec: { name } }) => name === spec.name || isVersionName(name, baseName));
    const withSameContent = versions.find(
      (candidate) =>
        isSameData(candidate.spec.data, spec.data) && isSameMessage(candidate.spec.templating, spec.templating),
    );
    if (withSameContent) return withSameContent;
    const isTaken = (name: string): boolean => versions.some((candidate) => candidate.spec.name === name);
    let version = Math.max(0, ...versions.map((candidate) => Number(candidate.spec.labels[VERSION_LABEL]) || 0)) + 1;
    while (isTaken(formatVersionName(baseName, version))) version++;
    const labels = { ...spec.labels, [STACK_LABEL]: stack, [BASE_LABEL]: baseName, [VERSION_LABEL]: String(version) };
    const input = {
      id: this.#context.newId(),
      spec: isTaken(spec.name) ? { ...spec, name: formatVersionName(baseName, version), labels } : spec,
    };
    const object = kind === 'secret' ? makeSecret(input) : makeConfig(input);
    checkPayload(kind, object.spec);
    return object;
  }
}
