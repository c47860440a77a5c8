/**
 * Replaces `volumes_from` by the mounts that it stands for, so that all later steps see only `volumes`. The rules are
 * the engine's: a later source service overrides an earlier one, the service's own mounts override both, and `rw` does
 * not make a read-only mount writable.
 */
import { whyMissing, withDependency } from '../dependencies.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import type { MountConfig } from '../schema/mounts.js';
import { warnAt, type ReadContext } from '../schema/read.js';
import { inOrder, type ServiceConfig } from '../schema/service.js';
import { cleanTarget, parseTmpfs } from '../schema/short-forms.js';
import { parseVolumeSource, type VolumeSource } from '../schema/volumes-from.js';

export function withVolumesFrom(project: Project, context: ReadContext): Project {
  const keys = Object.keys(project.services).filter((key) => project.services[key]?.volumes_from);
  if (keys.length === 0) return project;
  const rewrite = new Rewrite(project, context);
  for (const key of keys) rewrite.resolve(key, []);
  return { ...project, services: rewrite.services, volumes: rewrite.volumes };
}

class Rewrite {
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

  /** Resolves the service `key`. `dependents`: the services that inherit their mounts through it, to detect cycles. */
  resolve(key: string, takers: readonly string[]): void {
    const { volumes_from: written, ...own } = this.services[key] ?? {};
    if (!written) return;
    const sources = written.flatMap((text) => parseVolumeSource(text) ?? []);
    const usable = sources.filter(({ service }) => this.#prepare(key, service, takers));
    const taken = new Map(usable.flatMap((source) => this.#mountsOf(source)).map((mount) => [targetOf(mount), mount]));
    for (const target of ownTargets(own)) taken.delete(target);
    const volumes = [...(own.volumes ?? []), ...taken.values()];
    const service = usable.reduce((made, source) => withDependency(made, source.service), own);
    this.services[key] = inOrder({ ...service, ...(volumes.length > 0 && { volumes }) });
  }

  /**
   * Resolves the mounts of the service `source` first. Reports a problem and returns false if `key` cannot inherit
   * them.
   */
  #prepare(key: string, source: string, takers: readonly string[]): boolean {
    const path = `services.${key}.volumes_from`;
    const at = this.#project.source.places.get(path) ?? { file: '', line: 1, column: 1 };
    const refuse = (code: ProblemCode, why: string): false =>
      this.#context.problems.add(code, at, `${path}: ${why}`) ?? false;
    const chain = [...takers, key];
    if (chain.includes(source)) {
      const round = [...chain.slice(chain.indexOf(source)), source].join(' > ');
      return refuse('CYCLE', `services take their volumes from each other: ${round}`);
    }
    if (!Object.hasOwn(this.services, source))
      return refuse('REFERENCE', `"${source}" cannot be used: ${whyMissing(this.#project, source, key)}`);
    const { volumes, volumes_from } = this.#project.services[source] ?? {};
    this.resolve(source, chain);
    const remedy = `add its path to "volumes" of ${source}`;
    if (!volumes?.length && !volumes_from)
      return refuse('VALUE', `${source} lists no volumes, and a VOLUME of its image cannot be shared: ${remedy}`);
    const shared = (this.services[source]?.volumes ?? []).map(targetOf).join(', ');
    const message = `${path} shares ${shared} of ${source}. If its image has another VOLUME, ${remedy} to share it too`;
    warnAt(at, this.#context, message);
    return true;
  }

  #mountsOf({ service: key, isReadOnly }: VolumeSource): MountConfig[] {
    const service = this.services[key] ?? {};
    const volumes = (service.volumes ?? []).map((mount) => this.#named(mount, key));
    this.services[key] = { ...service, volumes };
    return volumes.map((mount) =>
      this.#changed(mount, {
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
  #named(mount: MountConfig, service: string): MountConfig {
    if (mount.type !== 'volume' || mount.source !== undefined) return mount;
    const preferred = `${service}${targetOf(mount).replaceAll('/', '.')}`.replace(/[^\w.-]/g, '-');
    let source = preferred;
    for (let number = 2; Object.hasOwn(this.volumes, source); number++) source = `${preferred}-${number}`;
    this.volumes[source] = {};
    return this.#changed(mount, { source });
  }

  /** Returns a changed copy of the mount, with the same source position. */
  #changed(mount: MountConfig, change: MountConfig): MountConfig {
    const changed = { ...mount, ...change };
    const place = this.#context.itemPlaces.get(mount);
    if (place) this.#context.itemPlaces.set(changed, place);
    return changed;
  }
}

const targetOf = ({ target = '' }: MountConfig): string => cleanTarget(target);

function ownTargets({ volumes = [], tmpfs = [] }: ServiceConfig): string[] {
  const inMemory = tmpfs.map(parseTmpfs).flatMap((parsed) => ('error' in parsed ? [] : cleanTarget(parsed.target)));
  return [...volumes.map(targetOf), ...inMemory];
}
