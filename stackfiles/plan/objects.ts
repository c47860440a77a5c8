/**
 * Plans the secrets and configs of a stack. Their content is never changed in place, because only some of a service's
 * tasks would notice, or none. So each has versions. The first version has the same name as in Docker: `<stack>_<key>`,
 * or the file's `name`. Changed content becomes the next version, `<name>.v2`, and services switch to it according to
 * their update policy.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { nameSuggestion } from '../../lib/suggestion.js';
import { BASE_LABEL, VERSION_LABEL, versionName } from '../../model/stack/payload-versions.js';
import { makeConfig, makeSecret, sameMessage } from '../../proto/objects.js';
import type { Config, Secret } from '../../proto/types.js';
import { STACK_LABEL } from '../convert/convert.js';
import { changesBetween } from '../../model/words/field-changes.js';
import { noChanges, type ObjectKind, type ObjectOperation, type Objects } from './operations.js';
import { differences } from '../../model/words/differences.js';
import { at, mapping, type Row } from '../../model/words/rows.js';
import type { StackObject, StackSpecs } from '../stack-specs.js';

const labels: Row<Record<string, string>> = (all) => [
  ...at('labels', mapping(STACK_LABEL, BASE_LABEL, VERSION_LABEL))(all),
  ...at('stack')(all[STACK_LABEL]),
  ...at('version')(all[VERSION_LABEL]),
];

/** Returns the name of the first version. */
export const baseOf = ({ spec }: Pick<Secret | Config, 'spec'>): string => spec.labels[BASE_LABEL] ?? spec.name;
export const versionOf = ({ spec }: Pick<Secret | Config, 'spec'>): number => Number(spec.labels[VERSION_LABEL] ?? 1);

/**
 * Returns the stored versions to compare with the files. Only the managers can compare a secret's data, because they
 * never reveal it.
 */
export function secretsToMatch({ secrets }: StackSpecs, stack: string, stored: readonly Secret[]) {
  return secrets
    .filter(({ external }) => !external)
    .flatMap((wanted) => versionsOf(wanted, stack, stored).map(({ id }) => ({ id, data: wanted.data })));
}

/** Returns the stored versions of a secret or config in the files, newest first. Throws STACK_NAME_TAKEN. */
function versionsOf<Stored extends Secret | Config>(
  { name, kind }: StackObject,
  stack: string,
  stored: readonly Stored[],
): Stored[] {
  return stored
    .filter((object) => {
      const owner = object.spec.labels[STACK_LABEL];
      if (object.spec.name !== name) return owner === stack && baseOf(object) === name;
      if (owner !== undefined && owner !== stack) throw swarmError('STACK_NAME_TAKEN', { kind, name, owner });
      return true;
    })
    .sort((one, other) => versionOf(other) - versionOf(one));
}

/**
 * Resolves the name of an external object. The base name means the newest version, even if the first version no longer
 * exists. The name of a later version means exactly that version.
 */
function presentVersion<Stored extends Secret | Config>(name: string, stored: readonly Stored[]): Stored | undefined {
  const exact = stored.find(({ spec }) => spec.name === name);
  const versions = stored.filter(({ spec }) => spec.labels[BASE_LABEL] === name);
  const owner = (exact ?? versions[0])?.spec.labels[STACK_LABEL];
  const newest = versions
    .filter(({ spec }) => spec.labels[STACK_LABEL] === owner)
    .sort((one, other) => versionOf(other) - versionOf(one))[0];
  return exact && baseOf(exact) !== name ? exact : (newest ?? exact);
}

/** Plans the secrets or the configs of a stack. */
export class ObjectPlanner<K extends ObjectKind> {
  /** Errors for references to missing objects. The plan fails if there are any. */
  readonly missing: SwarmError[] = [];
  readonly #kind: K;
  readonly #stack: string;
  readonly #wanted: readonly StackObject[];
  readonly #stored: readonly Objects[K]['stored'][];
  /** The versions that the files' names refer to after the plan. A version that is not created yet has no id. */
  readonly #present = new Map<string, { name: string; id: string }>();

  constructor(kind: K, stack: string, wanted: readonly StackObject[], stored: readonly Objects[K]['stored'][]) {
    this.#kind = kind;
    this.#stack = stack;
    this.#wanted = wanted;
    this.#stored = stored;
  }

  /**
   * Returns the operations that provide the desired versions. `hasData`: whether a stored version contains the desired
   * data.
   */
  deploy(hasData: (object: Objects[K]['stored'], wanted: StackObject) => boolean): ObjectOperation<K>[] {
    return this.#wanted.flatMap((wanted) => {
      if (wanted.external) return this.#external(wanted);
      const versions = versionsOf(wanted, this.#stack, this.#stored);
      // If a file returns to earlier content, the version with that content is used again, so nothing is stored twice.
      const same = versions.find(
        (object) => hasData(object, wanted) && sameMessage(object.spec.templating, wanted.templating),
      );
      return [same ? this.#keep(same, versions[0], wanted) : this.#create(versions, wanted)];
    });
  }

  /** As in Docker, a missing external object is an error only if a service uses it. */
  #external({ name }: StackObject): [] {
    const found = presentVersion(name, this.#stored);
    if (found) this.#present.set(name, { name: found.spec.name, id: found.id });
    return [];
  }

  /**
   * Reuses an existing version. If it is not the newest, its label gets the next version number, because other stacks
   * use the highest.
   */
  #keep(
    current: Objects[K]['stored'],
    newest: Objects[K]['stored'] | undefined,
    wanted: StackObject,
  ): ObjectOperation<K> {
    const { name } = current.spec;
    this.#present.set(wanted.name, { name, id: current.id });
    const version = newest && newest !== current ? versionOf(newest) + 1 : versionOf(current);
    const spec = this.#spec(name, version, wanted);
    const changes = changesBetween({ labels: current.spec.labels }, { labels: spec.labels });
    const action = changes.length > 0 ? 'update' : 'unchanged';
    return {
      kind: this.#kind,
      action,
      name,
      changes,
      differences: differences(labels, current.spec.labels, spec.labels),
      why: '',
      current,
      spec,
    };
  }

  #create(versions: readonly Objects[K]['stored'][], wanted: StackObject): ObjectOperation<K> {
    const taken = new Set(this.#stored.map(({ spec }) => spec.name));
    let version = versions[0] ? versionOf(versions[0]) + 1 : 1;
    while (taken.has(versionName(wanted.name, version))) version++;
    const name = versionName(wanted.name, version);
    this.#present.set(wanted.name, { name, id: '' });
    const why = versions.length > 0 ? `version ${version} of ${wanted.name}: content changed` : '';
    const spec = this.#spec(name, version, wanted);
    return { kind: this.#kind, action: 'create', name, ...noChanges(), why, current: null, spec };
  }

  #spec(name: string, version: number, wanted: StackObject): Objects[K]['spec'] {
    const marks = { [STACK_LABEL]: this.#stack, [BASE_LABEL]: wanted.name, [VERSION_LABEL]: String(version) };
    const spec = { name, labels: { ...wanted.labels, ...marks }, data: wanted.data, templating: wanted.templating };
    return (this.#kind === 'secret' ? makeSecret({ spec }) : makeConfig({ spec })).spec;
  }

  /** Returns the version that a name in the files refers to. Adds an error to `missing` if there is none. */
  present(name: string): { name: string; id: string } {
    const found = this.#present.get(name);
    if (found) return found;
    const near = nameSuggestion(
      name,
      this.#stored.map(({ spec }) => spec.name),
    );
    const remedy = `. Create it before the stack is deployed: "swarm ${this.#kind} create ${name} FILE"`;
    const code = this.#kind === 'secret' ? 'SECRET_NOT_FOUND' : 'CONFIG_NOT_FOUND';
    this.missing.push(swarmError(code, { name }, { suggestion: near || remedy }));
    const none = { name, id: '' };
    this.#present.set(name, none); // report each name only once
    return none;
  }

  /**
   * Returns operations that remove the stack's unused versions: those that the files do not refer to, and whose ids are
   * not in `used`. Objects that are not in the files at all are removed only with `prune`, like services. Versions of
   * external objects stay, even if an earlier deploy of this stack created them.
   */
  surplus(used: ReadonlySet<string>, prune: boolean): ObjectOperation<K>[] {
    const wanted = new Set(this.#wanted.map(({ name }) => name));
    const external = new Set(this.#wanted.filter((one) => one.external).map(({ name }) => name));
    const kept = new Set([...this.#present.values()].map(({ id }) => id));
    return this.#stored
      .filter((object) => object.spec.labels[STACK_LABEL] === this.#stack)
      .filter((object) => !external.has(baseOf(object)) && !external.has(object.spec.name))
      .filter((object) => (wanted.has(baseOf(object)) || prune) && !kept.has(object.id) && !used.has(object.id))
      .map((current) => {
        const why = wanted.has(baseOf(current)) ? 'no longer used' : 'no longer in the files';
        return {
          kind: this.#kind,
          action: 'remove',
          name: current.spec.name,
          ...noChanges(),
          why,
          current,
          spec: null,
        };
      });
  }
}
