/**
 * Tracks "unfilled" volumes: volumes that a failed copy has left without their data. Each has a marker in the engine:
 * an empty volume whose labels say where the data is. The marker is a volume so that it survives restarts and `docker
 * system prune`. (`docker volume prune --all` removes it, but also removes the data.) Once someone removes the marker,
 * tasks may use the unfilled volume as it is.
 */
import { swarmError } from '../../lib/errors.js';
import type { VolumeEngine } from './engine.js';

/** Label of a marker: the name of the volume that lacks its data. */
const UNFILLED_LABEL = 'com.docker.swarm.unfilled-volume';
/** Label of a marker: `UnfilledVolumeDetails` as JSON. */
const DETAILS_LABEL = 'com.docker.swarm.unfilled-details';

export interface UnfilledVolumeDetails {
  /** Name of the volume that contains the data. */
  from: string;
  /** Why the copy failed. */
  why: string;
  /** Labels for the volume when it is created again. */
  labels: Record<string, string>;
}

const getMarkerName = (volume: string): string => `${volume}.unfilled`;

export class UnfilledVolumeTracker {
  readonly #engine: VolumeEngine;
  readonly #byVolume = new Map<string, UnfilledVolumeDetails>();

  constructor(engine: VolumeEngine) {
    this.#engine = engine;
  }

  /** Loads the markers from the engine. */
  async load(): Promise<void> {
    const markers = await this.#engine.listLocalVolumes({ label: UNFILLED_LABEL });
    this.#byVolume.clear();
    for (const { Labels: labels } of markers)
      this.#byVolume.set(
        labels?.[UNFILLED_LABEL] ?? '',
        JSON.parse(labels?.[DETAILS_LABEL] ?? '{}') as UnfilledVolumeDetails,
      );
  }

  async add(volume: string, unfilled: UnfilledVolumeDetails): Promise<void> {
    const Labels = { [UNFILLED_LABEL]: volume, [DETAILS_LABEL]: JSON.stringify(unfilled) };
    await this.remove(volume); // an earlier marker has other labels
    await this.#engine.create({ Name: getMarkerName(volume), Labels });
    this.#byVolume.set(volume, unfilled);
  }
  async remove(volume: string): Promise<void> {
    if (!this.#byVolume.has(volume)) return;
    await this.#engine.remove(getMarkerName(volume));
    this.#byVolume.delete(volume);
  }

  /** Returns undefined if the volume has its data, or if somebody has removed the marker. */
  async find(volume: string): Promise<UnfilledVolumeDetails | undefined> {
    if (this.#byVolume.has(volume) && !(await this.#engine.findVolume(getMarkerName(volume))))
      this.#byVolume.delete(volume);
    return this.#byVolume.get(volume);
  }
}

export const createUnfilledError = (name: string, { from, why }: UnfilledVolumeDetails): Error =>
  swarmError('VOLUME_UNFILLED', { name, from, why, mark: getMarkerName(name) });
