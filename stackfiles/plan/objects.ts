/**
 * Plans the secrets and configs of a stack. Their content is never changed in place, because only some of a service's
 * tasks would notice, or none. Instead, each secret or config has versions. The first version has the same name as in
 * Docker: `<stack>_<key>`, or the `name` in the stack file. Changed content becomes the next version, `<name>.v2`, and
 * services switch to it according to their update policy.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { suggestName } from '../../lib/suggestion.js';
import { BASE_LABEL, VERSION_LABEL, formatVersionName } from '../../model/stack/payload-versions.js';
import { makeConfig, makeSecret, isSameMessage } from '../../proto/objects.js';
import type { Config, Secret } from '../../proto/types.js';
import { STACK_LABEL } from '../convert/convert.js';
import { diffFields } from '../../model/words/field-changes.js';
import { createEmptyChanges, type ObjectKind, type ObjectOperation, type SecretOrConfigTypes } from './operations.js';
import { diffSettings } from '../../model/words/differences.js';
import { at, mapping, type SettingFormatter } from '../../model/words/formatters.js';
import type { StackObject, StackSpecs } from '../stack-specs.js';

/**
 * Formats an object's labels as the settings that a deploy plan shows: the user's labels, then its stack and its
 * version. `at` gives a setting its name, and `mapping` lists all labels except the given ones. BASE_LABEL holds the
 * name of the first version.
 */
const formatLabels: SettingFormatter<Record<string, string>> = (allLabels) => [
  ...at('labels', mapping(STACK_LABEL, BASE_LABEL, VERSION_LABEL))(allLabels),
  ...at('stack')(allLabels[STACK_LABEL]),
  ...at('version')(allLabels[VERSION_LABEL]),
];

/** Returns the name of the first version. */
export const getBaseName = ({ spec }: Pick<Secret | Config, 'spec'>): string => spec.labels[BASE_LABEL] ?? spec.name;
export const getObjectVersion = ({ spec }: Pick<Secret | Config, 'spec'>): number =>
  Number(spec.labels[VERSION_LABEL] ?? 1);

/**
 * Returns the stored versions to compare with the files. Only the managers can compare a secret's data, because they
 * never reveal it.
 */
export function listSecretsToMatch({ secrets }: StackSpecs, stack: string, stored: readonly Secret[]) {
  return secrets
    .filter(({ external, keptVersionId }) => !external && keptVersionId === undefined)
    .flatMap((wanted) => listVersions(wanted, stack, stored).map(({ id }) => ({ id, data: wanted.data })));
}

/** Returns the stored versions of a secret or config in the files, newest first. Throws STACK_NAME_TAKEN. */
function listVersions<Stored extends Secret | Config>(
  { name, kind }: StackObject,
  stack: string,
  stored: readonly Stored[],
): Stored[] {
  return stored
    .filter((object) => {
      const owner = object.spec.labels[STACK_LABEL];
      if (object.spec.name !== name) return owner === stack && getBaseName(object) === name;
      if (owner !== undefined && owner !== stack) throw swarmError('STACK_NAME_TAKEN', { kind, name, owner });
      return true;
    })
    .sort((a, b) => getObjectVersion(b) - getObjectVersion(a));
}

/**
 * Resolves the name of an external object. The base name means the newest version, even if the first version no longer
 * exists. The name of a later version means exactly that version.
 */
function findCurrentVersion<Stored extends Secret | Config>(
  name: string,
  stored: readonly Stored[],
): Stored | undefined {
  const exact = stored.find(({ spec }) => spec.name === name);
  const versions = stored.filter(({ spec }) => spec.labels[BASE_LABEL] === name);
  const owner = (exact ?? versions[0])?.spec.labels[STACK_LABEL];
  const newest = versions
    .filter(({ spec }) => spec.labels[STACK_LABEL] === owner)
    .sort((a, b) => getObjectVersion(b) - getObjectVersion(a))[0];
  return exact && getBaseName(exact) !== name ? exact : (newest ?? exact);
}

/** Plans the secrets or the configs of a stack. `wanted` are those in the files, and `stored` those in the cluster. */
export class ObjectPlanner<K extends ObjectKind> {
  /** Errors for references to missing objects. The plan fails if there are any. */
  readonly missing: SwarmError[] = [];
  readonly #kind: K;
  readonly #stack: string;
  readonly #wanted: readonly StackObject[];
  readonly #stored: readonly SecretOrConfigTypes[K]['stored'][];
  /** The versions that the files' names refer to after the plan. A version that is not created yet has no id. */
  readonly #resolved = new Map<string, { name: string; id: string }>();

  constructor(
    kind: K,
    stack: string,
    wanted: readonly StackObject[],
    stored: readonly SecretOrConfigTypes[K]['stored'][],
  ) {
    this.#kind = kind;
    this.#stack = stack;
    this.#wanted = wanted;
    this.#stored = stored;
  }

  /**
   * Returns the operations that provide the desired versions. `hasData`: whether a stored version contains the desired
   * data.
   */
  planOperations(
    hasData: (object: SecretOrConfigTypes[K]['stored'], wanted: StackObject) => boolean,
  ): ObjectOperation<K>[] {
    return this.#wanted.flatMap((wanted) => {
      if (wanted.external) return this.#resolveExternal(wanted);
      const versions = listVersions(wanted, this.#stack, this.#stored);
      // If a file returns to earlier content, the version with that content is used again, so nothing is stored twice.
      const matching = versions.find(
        (object) =>
          object.id === wanted.keptVersionId ||
          (hasData(object, wanted) && isSameMessage(object.spec.templating, wanted.templating)),
      );
      if (!matching && wanted.data.length === 0)
        throw swarmError(`${this.#kind === 'secret' ? 'SECRET' : 'CONFIG'}_NOT_FOUND`, { name: wanted.name });
      return [matching ? this.#planReuse(matching, versions[0], wanted) : this.#planCreation(versions, wanted)];
    });
  }

  /** As in Docker, a missing external object is an error only if a service uses it. */
  #resolveExternal({ name }: StackObject): [] {
    const found = findCurrentVersion(name, this.#stored);
    if (found) this.#resolved.set(name, { name: found.spec.name, id: found.id });
    return [];
  }

  /**
   * Reuses an existing version. If it is not the newest, its version label is raised above all others, because other
   * stacks that refer to it as an external object get the version with the highest number.
   */
  #planReuse(
    current: SecretOrConfigTypes[K]['stored'],
    newest: SecretOrConfigTypes[K]['stored'] | undefined,
    wanted: StackObject,
  ): ObjectOperation<K> {
    const { name } = current.spec;
    this.#resolved.set(wanted.name, { name, id: current.id });
    const version = newest && newest !== current ? getObjectVersion(newest) + 1 : getObjectVersion(current);
    const spec = this.#buildSpec(name, version, wanted);
    const changes = diffFields({ labels: current.spec.labels }, { labels: spec.labels });
    const action = changes.length > 0 ? 'update' : 'unchanged';
    return {
      kind: this.#kind,
      action,
      name,
      changes,
      differences: diffSettings(formatLabels, current.spec.labels, spec.labels),
      why: '',
      current,
      spec,
    };
  }

  #planCreation(versions: readonly SecretOrConfigTypes[K]['stored'][], wanted: StackObject): ObjectOperation<K> {
    const taken = new Set(this.#stored.map(({ spec }) => spec.name));
    let version = versions[0] ? getObjectVersion(versions[0]) + 1 : 1;
    while (taken.has(formatVersionName(wanted.name, version))) version++;
    const name = formatVersionName(wanted.name, version);
    this.#resolved.set(wanted.name, { name, id: '' });
    const why = versions.length > 0 ? `version ${version} of ${wanted.name}: content changed` : '';
    const spec = this.#buildSpec(name, version, wanted);
    return { kind: this.#kind, action: 'create', name, ...createEmptyChanges(), why, current: null, spec };
  }

  #buildSpec(name: string, version: number, wanted: StackObject): SecretOrConfigTypes[K]['spec'] {
    const systemLabels = { [STACK_LABEL]: this.#stack, [BASE_LABEL]: wanted.name, [VERSION_LABEL]: String(version) };
    const spec = {
      name,
      labels: { ...wanted.labels, ...systemLabels },
      data: wanted.data,
      templating: wanted.templating,
    };
    return (this.#kind === 'secret' ? makeSecret({ spec }) : makeConfig({ spec })).spec;
  }

  /** Returns the version that a name in the files refers to. Adds an error to `missing` if there is none. */
  resolveName(name: string): { name: string; id: string } {
    const found = this.#resolved.get(name);
    if (found) return found;
    const hint = suggestName(
      name,
      this.#stored.map(({ spec }) => spec.name),
    );
    const remedy = `. Create it before the stack is deployed: "swarm ${this.#kind} create ${name} FILE"`;
    const code = this.#kind === 'secret' ? 'SECRET_NOT_FOUND' : 'CONFIG_NOT_FOUND';
    this.missing.push(swarmError(code, { name }, { suggestion: hint || remedy }));
    const unresolved = { name, id: '' };
    this.#resolved.set(name, unresolved); // report each name only once
    return unresolved;
  }

  /**
   * Returns operations that remove the stack's unused versions: those that the files do not refer to, and whose ids are
   * not in `used`. Objects that are not in the files at all are removed only with `prune`, like services. Versions of
   * external objects stay, even if an earlier deploy of this stack created them.
   */
  planRemovals(used: ReadonlySet<string>, prune: boolean): ObjectOperation<K>[] {
    const wanted = new Set(this.#wanted.map(({ name }) => name));
    const external = new Set(this.#wanted.filter((object) => object.external).map(({ name }) => name));
    const keptIds = new Set([...this.#resolved.values()].map(({ id }) => id));
    return this.#stored
      .filter((object) => object.spec.labels[STACK_LABEL] === this.#stack)
      .filter((object) => !external.has(getBaseName(object)) && !external.has(object.spec.name))
      .filter((object) => (wanted.has(getBaseName(object)) || prune) && !keptIds.has(object.id) && !used.has(object.id))
      .map((current) => {
        const why = wanted.has(getBaseName(current)) ? 'no longer used' : 'no longer in the files';
        return {
          kind: this.#kind,
          action: 'remove',
          name: current.spec.name,
          ...createEmptyChanges(),
          why,
          current,
          spec: null,
        };
      });
  }
}
