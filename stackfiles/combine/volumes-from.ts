/**
 * Replaces `volumes_from` in a parsed Compose project by the mounts that it stands for, so that all later steps see
 * only `volumes`. The rules are the engine's: a later source service overrides an earlier one, the service's own mounts
 * override both, and `rw` does not make a read-only mount writable.
 */
import { createWarning } from '../../model/warnings/warning.js';
import { explainMissingService, withDependency } from '../dependencies.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import type { MountConfig } from '../schema/mounts.js';
import { warnAt, type ReadContext } from '../schema/read.js';
import { sortServiceKeys, type ServiceConfig } from '../schema/service.js';
import { normalizeTarget, parseTmpfs } from '../schema/short-forms.js';
import { parseVolumeSource, type VolumeSource } from '../schema/volumes-from.js';

export function withVolumesFrom(project: Project, context: ReadContext): Project {
  const keys = Object.keys(project.services).filter((key) => project.services[key]?.volumes_from);
  if (keys.length === 0) return project;
  const resolver = new VolumesFromResolver(project, context);
  for (const key of keys) resolver.resolve(key, []);
  return { ...project, services: resolver.services, volumes: resolver.volumes };
}

class VolumesFromResolver {
  readonly services: Project['services'];
  readonly volumes: Project['volumes'];
  readonly #project: Project;
  readonly #context: ReadContext;

  constructor(project: Project, context: ReadContext) {
    this.services = { ...project.services };
    this.volumes = { ...project.volumes };
    this.#project = project;
    this.#context = context;
  }

  /**
   * Resolves `volumes_from` of the service named `key`. `dependents` are the services that inherit their mounts through
   * it, and serve to detect cycles.
   */
  resolve(key: string, dependents: readonly string[]): void {
    const { volumes_from: sourceTexts, ...ownConfig } = this.services[key] ?? {};
    if (!sourceTexts) return;
    const sources = sourceTexts.flatMap((text) => parseVolumeSource(text) ?? []);
    const usable = sources.filter(({ service }) => this.#resolveSource(key, service, dependents));
    const inherited = new Map(
      usable.flatMap((source) => this.#shareMounts(source)).map((mount) => [getTarget(mount), mount]),
    );
    for (const target of listOwnTargets(ownConfig)) inherited.delete(target);
    const volumes = [...(ownConfig.volumes ?? []), ...inherited.values()];
    const service = usable.reduce((result, source) => withDependency(result, source.service), ownConfig);
    this.services[key] = sortServiceKeys({ ...service, ...(volumes.length > 0 && { volumes }) });
  }

  /**
   * Resolves the mounts of the service `source` first. Reports a problem and returns false if `key` cannot inherit
   * them.
   */
  #resolveSource(key: string, source: string, dependents: readonly string[]): boolean {
    const path = `services.${key}.volumes_from`;
    const position = this.#project.source.positions.get(path) ?? { file: '', line: 1, column: 1 };
    const reject = (code: ProblemCode, reason: string): false =>
      this.#context.problems.add(code, position, `${path}: ${reason}`) ?? false;
    const chain = [...dependents, key];
    if (chain.includes(source)) {
      const cycle = [...chain.slice(chain.indexOf(source)), source].join(' > ');
      return reject('CYCLE', `services take their volumes from each other: ${cycle}`);
    }
    if (!Object.hasOwn(this.services, source))
      return reject('REFERENCE', `"${source}" cannot be used: ${explainMissingService(this.#project, source, key)}`);
    const { volumes, volumes_from } = this.#project.services[source] ?? {};
    this.resolve(source, chain);
    const remedy = `add its path to "volumes" of ${source}`;
    if (!volumes?.length && !volumes_from)
      return reject('VALUE', `${source} lists no volumes, and a VOLUME of its image cannot be shared: ${remedy}`);
    const shared = (this.services[source]?.volumes ?? []).map(getTarget).join(', ');
    const message = createWarning(
      'volumes_from_listed_only',
      `${path} shares ${shared} of ${source}. If its image has another VOLUME, ${remedy} to share it too`,
    );
    warnAt(position, this.#context, message);
    return true;
  }

  #shareMounts({ service: key, isReadOnly }: VolumeSource): MountConfig[] {
    const service = this.services[key] ?? {};
    const volumes = (service.volumes ?? []).map((mount) => this.#nameAnonymousVolume(mount, key));
    this.services[key] = { ...service, volumes };
    return volumes.map((mount) =>
      this.#copyMount(mount, {
        ...(isReadOnly && { read_only: true }),
        // Only the image of the source service may populate a new volume.
        ...(mount.type === 'volume' && { volume: { ...mount.volume, nocopy: true } }),
      }),
    );
  }

  /**
   * An anonymous volume belongs to one container. Once the volume has a name, other tasks can mount it, and are placed
   * on its node.
   */
  #nameAnonymousVolume(mount: MountConfig, service: string): MountConfig {
    if (mount.type !== 'volume' || mount.source !== undefined) return mount;
    const preferred = `${service}${getTarget(mount).replaceAll('/', '.')}`.replace(/[^\w.-]/g, '-');
    let source = preferred;
    for (let number = 2; Object.hasOwn(this.volumes, source); number++) source = `${preferred}-${number}`;
    this.volumes[source] = {};
    return this.#copyMount(mount, { source });
  }

  /** Returns a changed copy of the mount, with the same source position. */
  #copyMount(mount: MountConfig, change: MountConfig): MountConfig {
    const changed = { ...mount, ...change };
    const position = this.#context.itemPositions.get(mount);
    if (position) this.#context.itemPositions.set(changed, position);
    return changed;
  }
}

const getTarget = ({ target = '' }: MountConfig): string => normalizeTarget(target);

function listOwnTargets({ volumes = [], tmpfs = [] }: ServiceConfig): string[] {
  const tmpfsTargets = tmpfs
    .map(parseTmpfs)
    .flatMap((parsed) => ('error' in parsed ? [] : normalizeTarget(parsed.target)));
  return [...volumes.map(getTarget), ...tmpfsTargets];
}
