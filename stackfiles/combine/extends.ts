/**
 * `extends` (Compose Specification, services, "extends"): a service that is based on another one, in the same file or
 * another. A "node" is a node of the parsed YAML. Its `at` is its position in the file, and its `path` is its key path,
 * such as "services.web.extends".
 */
import { isAbsolute, join } from 'node:path';
import { limits } from '../../lib/limits.js';
import { findRemoteFileProblem } from '../variables/env-files.js';
import { mergeServices } from './merge.js';
import type { MapNode, StackNode } from '../yaml/parse.js';
import type { ProblemCollector } from '../problems.js';
import { reportMissing, text, type ReadContext } from '../schema/read.js';
import { extendsKeys } from '../schema/reuse.js';

/** Returns the resolver for another file. If that cannot be read, reports a problem at `node` and returns undefined. */
export type OpenExtendedFile = (path: string, node: StackNode) => ExtendsResolver | undefined;

/** Resolves `extends` for the services of one file. */
export class ExtendsResolver {
  readonly #services: MapNode;
  readonly #file: string;
  readonly #displayName: string;
  readonly #openFile: OpenExtendedFile;
  readonly #context: ReadContext;
  readonly #problems: ProblemCollector;

  /** `displayName`: what messages call the file or YAML document that defines `services`. */
  constructor(services: MapNode, file: string, displayName: string, openFile: OpenExtendedFile, context: ReadContext) {
    this.#services = services;
    this.#file = file;
    this.#displayName = displayName;
    this.#openFile = openFile;
    this.#context = context;
    this.#problems = context.problems;
  }

  has(name: string): boolean {
    return this.#services.entries.has(name);
  }

  /**
   * Returns the service merged with everything that it extends. `chain`: the services that led here, to detect cycles.
   */
  resolveService(name: string, chain: readonly string[] = []): StackNode | undefined {
    const node = this.#services.entries.get(name)?.value;
    const extendsNode = node?.kind === 'map' ? node.entries.get('extends')?.value : undefined;
    if (node?.kind !== 'map' || !extendsNode) return node;
    const entries = new Map(node.entries);
    entries.delete('extends');
    const ownKeys: MapNode = { ...node, entries };
    const link = `${name} of ${this.#file}`;
    if (chain.includes(link)) {
      const cycle = [...chain.slice(chain.indexOf(link)), link].join(' > ');
      this.#problems.add('CYCLE', extendsNode.at, `${extendsNode.path}: the service extends itself: ${cycle}`);
      return ownKeys;
    }
    if (chain.length >= limits.stack_file_depth_max) {
      this.#problems.add(
        'LIMIT',
        extendsNode.at,
        `${extendsNode.path}: more than ${limits.stack_file_depth_max} services in a row`,
      );
      return ownKeys;
    }
    /** The service that is extended. Compose's YAML tag `!reset` on `extends` turns the inheritance off. */
    const base = extendsNode.tag === 'reset' ? undefined : this.#resolveBase(extendsNode, [...chain, link]);
    return base ? mergeServices(base, ownKeys) : ownKeys;
  }

  /**
   * Returns the service that `extendsNode` refers to. `extendsKeys` and `text` parse the two forms of `extends`: a map
   * with `service` and `file`, or just a service's name.
   */
  #resolveBase(extendsNode: StackNode, chain: readonly string[]): MapNode | undefined {
    const { service, file } =
      extendsNode.kind === 'map'
        ? (extendsKeys(extendsNode, this.#context) ?? {})
        : { service: text(extendsNode, this.#context), file: undefined };
    if (service === undefined) {
      return extendsNode.kind === 'map'
        ? reportMissing(extendsNode, this.#context, ['service'], '"service" must be given')
        : undefined;
    }
    const remoteError =
      file === undefined ? undefined : findRemoteFileProblem(file, extendsNode.origin.folder, this.#context);
    if (remoteError !== undefined)
      return this.#problems.add('FILE', extendsNode.at, `${extendsNode.path}: ${remoteError}`);
    const path = file === undefined || isAbsolute(file) ? file : join(extendsNode.origin.folder, file);
    const resolver = path === undefined ? this : this.#openFile(path, extendsNode);
    if (!resolver) return undefined;
    if (!resolver.has(service)) {
      const message = `${extendsNode.path}: there is no service "${service}" in ${file ?? this.#displayName}`;
      return this.#problems.add('REFERENCE', extendsNode.at, message);
    }
    const base = resolver.resolveService(service, chain);
    return base?.kind === 'map' ? base : undefined;
  }
}
