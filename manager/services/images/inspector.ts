/** Reads the configurations of images for plans: on the nodes, or else in the registry. */
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { SingleFlight } from '../../../lib/single-flight.js';
import { raceWithAbort, runWithTimeout } from '../../../lib/timeout.js';
import { summarizeImageConfig } from '../../../model/image/config.js';
import { toCanonicalImageName } from '../../../model/image/pulled.js';
import { getImageDigest, parseImageRegistry } from '../../../model/image/reference.js';
import type { FindImageVolumesRequest } from '../../../proto/gen/swarm/v1/FindImageVolumesRequest.js';
import type { FindImageVolumesResponse } from '../../../proto/gen/swarm/v1/FindImageVolumesResponse.js';
import type { ImageLookup } from '../../../proto/gen/swarm/v1/ImageLookup.js';
import type { ImageVolumes } from '../../../proto/gen/swarm/v1/ImageVolumes.js';
import { pollNodes, type NodePollOptions, type NodePollScope } from '../../data/volumes/poll-nodes.js';
import { checkImage, isImageReference } from '../../rules/validate/image.js';
import { findStoredAuth, type ImageRegistry } from './digests.js';
import { downloadImageConfig, isInsecureRegistry, listRegistryOrigins } from './registry-client.js';
import { RegistryTransport } from './registry-transport.js';

/** A busy manager accepts tunnels slowly. More would queue up in front of the surveys of volumes, and time them out. */
const CONCURRENT_CALLS = 16;

interface Options extends NodePollOptions {
  registry: Pick<ImageRegistry, 'getSettings'>;
  log: Log;
}

export class ImageInspector {
  readonly #options: Options;
  /** By canonical name. Docker Hub counts each download as a pull, and the content of a digest never changes. */
  readonly #downloaded = new Map<string, Promise<ImageVolumes | undefined>>();
  /** The images for the next run of `#search`. */
  readonly #wanted = new Set<string>();
  /** Asks the nodes once for all requests that wait. Since they share the run, none of them may cancel it. */
  readonly #search = new SingleFlight(() => {
    const images = [...this.#wanted];
    this.#wanted.clear();
    return this.#askNodes(images, { concurrency: CONCURRENT_CALLS, signal: new AbortController().signal });
  });

  constructor(options: Options) {
    this.#options = options;
  }

  async inspect({ images, lookups }: FindImageVolumesRequest, signal: AbortSignal): Promise<FindImageVolumesResponse> {
    for (const { image } of lookups) checkImage(image);
    const found = new Map<string, ImageVolumes>();
    for (const summary of await this.#findOnNodes(images, signal))
      if (!found.get(summary.image)?.is_exact) found.set(summary.image, summary);
    const missing = lookups.filter(({ image }) => getImageDigest(image) !== '' && !found.get(image)?.is_exact);
    const downloads = missing.slice(0, limits.image_lookups_max).map((lookup) => this.#lookUp(lookup, signal));
    for (const summary of await Promise.all(downloads)) if (summary) found.set(summary.image, summary);
    return { images: [...found.values()] };
  }

  /** In a large swarm, first asks one node that runs each image, and searches only for the images that remain. */
  async #findOnNodes(images: string[], signal: AbortSignal): Promise<ImageVolumes[]> {
    const { view } = this.#options.store;
    if (view.nodes.size <= limits.small_swarm_nodes_max) return this.#askNodes(images, { signal });
    const nodeByImage = new Map<string, string>();
    for (const { spec, status, node_id } of view.tasks.values())
      if (status.state === 'running') nodeByImage.set(spec.container_spec.image, node_id);
    const among = new Set(images.flatMap((image) => nodeByImage.get(image) ?? []));
    const found = await this.#askNodes(images, { among, ms: limits.findings_quick_ms, signal });
    const exact = new Set(found.flatMap(({ image, is_exact }) => (is_exact ? image : [])));
    // An engine refuses an invalid name, which would fail the call for the other requests too.
    const remaining = new Set(images.filter((image) => !exact.has(image) && isImageReference(image)));
    if (remaining.size === 0) return found;
    for (const image of remaining) this.#wanted.add(image);
    const searched = await raceWithAbort(this.#search.request(), signal);
    return [...found, ...searched.filter(({ image }) => remaining.has(image))];
  }

  async #askNodes(images: string[], scope: NodePollScope): Promise<ImageVolumes[]> {
    const answers = await pollNodes(this.#options, 'image-volumes', { images }, scope);
    return answers.flatMap((answer) => answer.images);
  }

  async #lookUp(lookup: ImageLookup, signal: AbortSignal): Promise<ImageVolumes | undefined> {
    const key = toCanonicalImageName(lookup.image);
    if (this.#downloaded.size >= limits.image_contents_max && !this.#downloaded.has(key)) this.#downloaded.clear();
    // A plan and its preview ask at the same time, and share one download. So neither may cancel it.
    const download = this.#downloaded.getOrInsertComputed(key, () =>
      runWithTimeout(this.#options.clock, { ms: limits.hub_lookup_ms }, (deadline) => this.#download(lookup, deadline)),
    );
    const summary = await raceWithAbort(download, signal).catch((error: unknown) => {
      this.#downloaded.delete(key);
      throw error;
    });
    if (!summary) this.#downloaded.delete(key);
    return summary && { ...summary, image: lookup.image };
  }

  async #download(
    { image, registry_auth, services }: ImageLookup,
    signal: AbortSignal,
  ): Promise<ImageVolumes | undefined> {
    const { registry, store, log } = this.#options;
    const logFailure = (error: unknown): undefined =>
      void log.info({ image, reason: getErrorMessage(error) }, 'cannot read the configuration of an image');
    const settings = await registry.getSettings?.().catch(logFailure);
    const login = registry_auth || findStoredAuth(store.view, image, services);
    if (!settings) return undefined;
    const isInsecure = isInsecureRegistry(parseImageRegistry(image), settings);
    for (const origin of listRegistryOrigins(image, settings)) {
      let transport: RegistryTransport | undefined;
      try {
        transport = await RegistryTransport.open({ origin, isInsecure, trust: settings.trust, signal });
        return summarizeImageConfig(image, await downloadImageConfig({ origin, image, login }, transport));
      } catch (error) {
        logFailure(error);
      } finally {
        transport?.close();
      }
    }
    return undefined;
  }
}
