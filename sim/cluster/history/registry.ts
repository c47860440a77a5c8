/** The registry of the one tag that moves. Each image behind it differs only in its variables. */
import { hash } from 'node:crypto';
import { MOVING_IMAGE, type Registry } from '../../../history/backend.js';
import { swarmError } from '../../../lib/errors.js';
import type { ImageRegistry } from '../../../manager/services/images/digests.js';
import type { Host } from '../host/host.js';

type Variables = Readonly<Record<string, string>>;

export class SimulatedRegistry implements Registry, ImageRegistry {
  /** By their references, which have the digests. */
  readonly #images = new Map<string, Variables>();
  readonly #listHosts: () => readonly Host[];
  #latest = '';

  constructor(listHosts: () => readonly Host[]) {
    this.#listHosts = listHosts;
  }

  publish(variables: Variables): void {
    this.#latest = `${MOVING_IMAGE}@sha256:${hash('sha256', JSON.stringify(variables))}`;
    this.#images.set(this.#latest, variables);
    for (const host of this.#listHosts()) this.install(host);
  }
  /** Call it for each new engine. */
  install({ engine }: Host): void {
    for (const image of this.#images.keys()) engine.registry.set(image, {});
  }
  getVariables(image: string): Variables {
    return this.#images.get(image) ?? {};
  }

  distribution(image: string): ReturnType<ImageRegistry['distribution']> {
    const found = image === MOVING_IMAGE ? this.#latest : image;
    if (!this.#images.has(found))
      return Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail: 'manifest unknown' }));
    return Promise.resolve({ digest: found.slice(found.indexOf('@') + 1), platforms: [] });
  }
}
