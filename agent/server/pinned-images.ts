/**
 * Keeps some images while an engine removes unused ones. Engines cannot exclude images, but they keep those of all
 * containers.
 */
import type { EngineClient } from '../../engine/client.js';
import { filtersText } from '../../engine/http/query.js';
import { isOwn, newName, ownName, type ListedContainer } from '../../engine/own-containers.js';
import { createPlaceholder, removePlaceholder } from '../../engine/placeholders.js';
import type { Random } from '../../lib/random.js';

const PIN = { kind: 'pin', label: 'com.docker.swarm.spares-image' } as const;
const LABELLED = encodeURIComponent(filtersText({ label: { values: [PIN.label] } }));

export class ImagePins {
  readonly #engine: Pick<EngineClient, 'ask' | 'find'>;
  readonly #random: Random;
  /** Names of the containers that a running call needs. */
  readonly #used = new Set<string>();

  constructor(engine: Pick<EngineClient, 'ask' | 'find'>, random: Random) {
    this.#engine = engine;
    this.#random = random;
  }

  /** Has a container for each image while `prune` runs. */
  async keep(images: readonly string[], prune: () => Promise<void>): Promise<void> {
    await this.#removeLeft();
    const pins = images.map((Image) => ({ Image, name: newName(PIN.kind, this.#random), Labels: { [PIN.label]: '' } }));
    const made: string[] = [];
    for (const { name } of pins) this.#used.add(name);
    try {
      for (const pin of pins) {
        const id = await createPlaceholder(this.#engine, pin);
        if (id !== undefined) made.push(id);
      }
      await prune();
    } finally {
      for (const { name } of pins) this.#used.delete(name);
      for (const id of made) await removePlaceholder(this.#engine, id);
    }
  }

  async #removeLeft(): Promise<void> {
    const path = `/containers/json?all=true&filters=${LABELLED}`;
    for (const container of (await this.#engine.find<(ListedContainer & { Id: string })[]>(path)) ?? [])
      if (!this.#used.has(ownName(container.Names)) && (await isOwn(this.#engine, container, PIN)))
        await removePlaceholder(this.#engine, container.Id);
  }
}
