/**
 * Tracks "unfilled" volumes: volumes that a failed copy has left without their data. Each has a marker in the engine:
 * an empty volume whose labels say where the data is. The marker survives restarts, and `docker system prune`, which
 * removes containers. But `docker volume prune --all` removes the marker, and the data too. Whoever removes the marker
 * decides that tasks may use the volume as it is.
 */
import { swarmError } from '../../lib/errors.js';
import type { VolumeEngine } from './engine.js';

/** Label of a marker: the name of the volume that lacks its data. */
const UNFILLED_LABEL = 'com.docker.swarm.unfilled-volume';
/** Label of a marker: `UnfilledVolumeDetails` as JSON. */
const DETAILS_LABEL = 'com.docker.swarm.unfilled-details';

export interface Unfilled {
  /** Name of the volume that contains the data. */
  from: string;
  /** Why the copy failed. */
  why: string;
  /** Labels for the volume when it is created again. */
  labels: Record<string, string>;
}

const markOf = (volume: string): string => `${volume}.unfilled`;

export class UnfilledVolumes {
  readonly #engine: VolumeEngine;
  readonly #known = new Map<string, Unfilled>();

  constructor(engine: VolumeEngine) {
    this.#engine = engine;
  }

  /** Loads the markers from the engine. */
  async look(): Promise<void> {
    const marks = await this.#engine.local({ label: UNFILLED_LABEL });
    this.#known.clear();
    for (const { Labels: labels } of marks)
      this.#known.set(labels?.[UNFILLED_LABEL] ?? '', JSON.parse(labels?.[DETAILS_LABEL] ?? '{}') as Unfilled);
  }

  async add(volume: string, unfilled: Unfilled): Promise<void> {
    const Labels = { [UNFILLED_LABEL]: volume, [DETAILS_LABEL]: JSON.stringify(unfilled) };
    await this.remove(volume); // an earlier marker has other labels
    await this.#engine.create({ Name: markOf(volume), Labels });
    this.#known.set(volume, unfilled);
  }
  async remove(volume: string): Promise<void> {
    if (!this.#known.has(volume)) return;
    await this.#engine.remove(markOf(volume));
    this.#known.delete(volume);
  }

  /** Returns undefined if the volume has its data, or if somebody has removed the marker. */
  async find(volume: string): Promise<Unfilled | undefined> {
    if (this.#known.has(volume) && !(await this.#engine.named(markOf(volume)))) this.#known.delete(volume);
    return this.#known.get(volume);
  }
}

export const unfilledError = (name: string, { from, why }: Unfilled): Error =>
  swarmError('VOLUME_UNFILLED', { name, from, why, mark: markOf(name) });
