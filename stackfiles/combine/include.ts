/** Combines a file with the files that it includes (Compose Specification, "Include"). */
import { mergeResources } from './merge.js';
import type { MapEntry, MapNode } from '../yaml/parse.js';
import { isEmptyScalar } from '../schema/read.js';

const resources = ['services', 'volumes', 'networks', 'secrets', 'configs'];

/**
 * Merges included files into a tree. If an object is defined twice, the including file overrides the included file, and
 * an earlier include overrides a later include, as in Compose.
 */
export class Sections {
  readonly tree: MapNode;
  readonly #warnings: Set<string>;
  /** The sections of the tree that have been copied already, and so can be modified. */
  readonly #copied = new Map<string, Map<string, MapEntry>>();
  /** The first included definition of each service, by name. */
  readonly #services = new Map<string, MapEntry>();

  constructor(tree: MapNode, warnings: Set<string>) {
    this.tree = { ...tree, entries: new Map(tree.entries) };
    this.#warnings = warnings;
  }

  add(imported: MapNode): void {
    for (const key of resources) {
      const theirs = imported.entries.get(key);
      if (!theirs || isEmptyScalar(theirs.value)) continue;
      if (theirs.value.kind === 'map') this.#addSection(key, theirs, theirs.value);
      else this.tree.entries.set(key, theirs); // wrong type, reported later
    }
  }

  #addSection(key: string, entry: MapEntry, { entries: theirs }: MapNode): void {
    const ours = this.tree.entries.get(key);
    const isNew = !ours || isEmptyScalar(ours.value);
    if (!isNew && ours.value.kind !== 'map') return;
    const section = this.#section(
      key,
      isNew ? { ...entry, value: { ...entry.value, entries: new Map() } as MapNode } : ours,
    );
    for (const [name, other] of theirs) {
      const known = section.get(name);
      if (key === 'services') this.#note(name, other, known);
      if (!known) section.set(name, other);
      else if (!samePlace(known, other)) {
        section.set(name, { ...known, value: mergeResources(key, other.value, known.value) });
      }
    }
  }

  #section(key: string, entry: MapEntry): Map<string, MapEntry> {
    const known = this.#copied.get(key);
    if (known) return known;
    const value = entry.value as MapNode;
    const entries = new Map(value.entries);
    this.#copied.set(key, entries);
    this.tree.entries.set(key, { ...entry, value: { ...value, entries } });
    return entries;
  }

  /** Warns if two includes define the same service. Two independent programs may each have a service "db". */
  #note(name: string, service: MapEntry, known: MapEntry | undefined): void {
    const earlier = this.#services.get(name);
    if (!earlier) {
      this.#services.set(name, service);
      return;
    }
    if (!known || samePlace(earlier, service)) return;
    const [first, second] = [earlier, service].map(({ keyAt: { file, line } }) => `${file}:${line}`);
    this.#warnings.add(
      `services.${name} is in ${first} and ${second}, and both are included: they become one service. To have two, rename one`,
    );
  }
}

function samePlace({ keyAt: a }: MapEntry, { keyAt: b }: MapEntry): boolean {
  return a.file === b.file && a.line === b.line && a.column === b.column;
}
