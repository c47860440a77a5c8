/**
 * `extends` (Compose Specification, services, "extends"): a service that is based on another one, in the same file or
 * another.
 */
import { isAbsolute, join } from 'node:path';
import { limits } from '../../lib/limits.js';
import { remoteFile } from '../variables/env-files.js';
import { mergeServices } from './merge.js';
import type { MapNode, StackNode } from '../yaml/parse.js';
import type { Problems } from '../problems.js';
import { missing, text, type ReadContext } from '../schema/read.js';
import { extendsKeys } from '../schema/reuse.js';

/** Returns the resolver for another file. If that cannot be read, reports a problem at `node` and returns undefined. */
export type OpenServices = (path: string, node: StackNode) => Extender | undefined;

/** Resolves `extends` for the services of one file. */
export class Extender {
  readonly #services: MapNode;
  readonly #file: string;
  readonly #here: string;
  readonly #open: OpenServices;
  readonly #context: ReadContext;
  readonly #problems: Problems;

  /** `displayName`: what messages call the file or YAML document that defines `services`. */
  constructor(services: MapNode, file: string, here: string, open: OpenServices, context: ReadContext) {
    this.#services = services;
    this.#file = file;
    this.#here = here;
    this.#open = open;
    this.#context = context;
    this.#problems = context.problems;
  }

  has(name: string): boolean {
    return this.#services.entries.has(name);
  }

  /**
   * Returns the service merged with everything that it extends. `chain`: the services that led here, to detect cycles.
   */
  service(name: string, chain: readonly string[] = []): StackNode | undefined {
    const node = this.#services.entries.get(name)?.value;
    const written = node?.kind === 'map' ? node.entries.get('extends')?.value : undefined;
    if (node?.kind !== 'map' || !written) return node;
    const entries = new Map(node.entries);
    entries.delete('extends');
    const own: MapNode = { ...node, entries };
    const step = `${name} of ${this.#file}`;
    if (chain.includes(step)) {
      const round = [...chain.slice(chain.indexOf(step)), step].join(' > ');
      this.#problems.add('CYCLE', written.at, `${written.path}: the service extends itself: ${round}`);
      return own;
    }
    if (chain.length >= limits.stack_file_depth_max) {
      this.#problems.add(
        'LIMIT',
        written.at,
        `${written.path}: more than ${limits.stack_file_depth_max} services in a row`,
      );
      return own;
    }
    const base = written.tag === 'reset' ? undefined : this.#base(written, [...chain, step]);
    return base ? mergeServices(base, own) : own;
  }

  #base(written: StackNode, chain: readonly string[]): MapNode | undefined {
    const { service, file } =
      written.kind === 'map'
        ? (extendsKeys(written, this.#context) ?? {})
        : { service: text(written, this.#context), file: undefined };
    if (service === undefined) {
      return written.kind === 'map'
        ? missing(written, this.#context, ['service'], '"service" must be given')
        : undefined;
    }
    const remote = file === undefined ? undefined : remoteFile(file, written.origin.folder, this.#context);
    if (remote !== undefined) return this.#problems.add('FILE', written.at, `${written.path}: ${remote}`);
    const path = file === undefined || isAbsolute(file) ? file : join(written.origin.folder, file);
    const services = path === undefined ? this : this.#open(path, written);
    if (!services) return undefined;
    if (!services.has(service)) {
      const message = `${written.path}: there is no service "${service}" in ${file ?? this.#here}`;
      return this.#problems.add('REFERENCE', written.at, message);
    }
    const base = services.service(service, chain);
    return base?.kind === 'map' ? base : undefined;
  }
}
