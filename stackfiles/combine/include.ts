/** Combines a file with the files that it includes (Compose Specification, "Include"). */
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { mergeResources } from './merge.js';
import type { MapEntry, MapNode } from '../yaml/parse.js';
import { isEmptyScalar } from '../schema/read.js';

const RESOURCE_SECTIONS = ['services', 'volumes', 'networks', 'secrets', 'configs'];

/**
 * Merges included files into a tree. If an object is defined twice, the including file overrides the included file, and
 * an earlier include overrides a later include, as in Compose.
 */
export class IncludeMerger {
  readonly tree: MapNode;
  readonly #warnings: Set<Warning>;
  /** The sections of the tree that have been copied already, and so can be modified. */
  readonly #copiedSections = new Map<string, Map<string, MapEntry>>();
  /** The first included definition of each service, by name. */
  readonly #firstDefinitions = new Map<string, MapEntry>();

  constructor(tree: MapNode, warnings: Set<Warning>) {
    this.tree = { ...tree, entries: new Map(tree.entries) };
    this.#warnings = warnings;
  }

  add(imported: MapNode): void {
    for (const key of RESOURCE_SECTIONS) {
      const included = imported.entries.get(key);
      if (!included || isEmptyScalar(included.value)) continue;
      if (included.value.kind === 'map') this.#addSection(key, included, included.value);
      else this.tree.entries.set(key, included); // wrong type, reported later
    }
  }

  #addSection(key: string, entry: MapEntry, { entries: included }: MapNode): void {
    const existingSection = this.tree.entries.get(key);
    const isNew = !existingSection || isEmptyScalar(existingSection.value);
    if (!isNew && existingSection.value.kind !== 'map') return;
    const section = this.#getWritableSection(
      key,
      isNew ? { ...entry, value: { ...entry.value, entries: new Map() } as MapNode } : existingSection,
    );
    for (const [name, includedEntry] of included) {
      const existing = section.get(name);
      if (key === 'services') this.#warnIfDuplicate(name, includedEntry, existing);
      if (!existing) section.set(name, includedEntry);
      else if (!isSamePosition(existing, includedEntry)) {
        section.set(name, { ...existing, value: mergeResources(key, includedEntry.value, existing.value) });
      }
    }
  }

  #getWritableSection(key: string, entry: MapEntry): Map<string, MapEntry> {
    const existing = this.#copiedSections.get(key);
    if (existing) return existing;
    const value = entry.value as MapNode;
    const entries = new Map(value.entries);
    this.#copiedSections.set(key, entries);
    this.tree.entries.set(key, { ...entry, value: { ...value, entries } });
    return entries;
  }

  /** Warns if two includes define the same service. Two independent programs may each have a service "db". */
  #warnIfDuplicate(name: string, service: MapEntry, existing: MapEntry | undefined): void {
    const earlier = this.#firstDefinitions.get(name);
    if (!earlier) {
      this.#firstDefinitions.set(name, service);
      return;
    }
    if (!existing || isSamePosition(earlier, service)) return;
    const [first, second] = [earlier, service].map(({ keyAt: { file, line } }) => `${file}:${line}`);
    this.#warnings.add(
      createWarning(
        'included_twice',
        `services.${name} is in ${first} and ${second}, and both are included: they become one service. To have two, rename one`,
      ),
    );
  }
}

function isSamePosition({ keyAt: a }: MapEntry, { keyAt: b }: MapEntry): boolean {
  return a.file === b.file && a.line === b.line && a.column === b.column;
}
