/** What the distributor asks of the nodes. */
import { buildsOf, exportQuery } from '../../engine/images/answers.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import type { TaskContainers } from '../../model/cluster-api.js';
import { withTag } from '../../model/image/reference.js';
import type { Copy, Finding } from './decide.js';
import type { NodeImages } from './node-images.js';
import { stackOf, type LayerSupply, type StoredImage } from './supply.js';

/** Both calls reject with any error of a node or of the way to it, and when `signal` is aborted. */
export interface ImageEngines {
  /** Returns a finding for each image, in their order. */
  inspect(nodeId: string, images: readonly string[], signal: AbortSignal): Promise<Finding[]>;
  copy(copy: Copy, signal: AbortSignal): Promise<void>;
}

/** The store has no room, or cannot take a layer, such as one in zstd. */
const ONLY_WHOLE = ['LAYERS_NO_ROOM', 'LAYER_MISSING', 'ARCHIVE_UNREADABLE'] as const;

export function imageEngines(supply: LayerSupply, onCopied: TaskContainers['noteLoad']): ImageEngines {
  const { nodeId: ownId, log } = supply.options;
  /** By stack and id of the image. Nodes that get an image at the same time wait for one reading of it. */
  const fetches = new Map<string, Promise<void>>();

  /** Returns undefined for an image with several platforms, which a copy should keep. */
  async function stored(source: NodeImages, name: string, signal: AbortSignal): Promise<StoredImage | undefined> {
    const inspected = await source.inspect(name);
    if (!inspected?.Id || buildsOf(inspected).length > 1) return undefined;
    const [id, stack] = [inspected.Id, stackOf(name)];
    const lacking = supply.lacking(stack, inspected.RootFS?.Layers ?? []);
    if (lacking.length > 0 || supply.configOf(id) === undefined) {
      const key = `${stack} ${id}`;
      // This manager's own engine spares the network an image without compression.
      const fetch = () =>
        supply.on(ownId, signal, async (own) =>
          supply.fetch((await own.inspect(id)) ? own : source, id, stack, lacking),
        );
      if (!fetches.has(key)) fetches.set(key, fetch());
      await fetches.get(key)?.finally(() => fetches.delete(key));
    }
    return supply.assemble([{ name }], supply.configOf(id) ?? '', { isTrusted: true });
  }

  return {
    inspect: (nodeId, images, signal) =>
      supply.on(nodeId, signal, async (node) => {
        const findings: Finding[] = [];
        for (const image of images) {
          const found = await node.inspect(image);
          findings.push(found ? { created: Date.parse(found.Created ?? '') || 0, builds: buildsOf(found) } : 'missing');
        }
        return findings;
      }),
    copy: ({ image, build, from, to }, signal) =>
      supply.on(from, signal, async (source) => {
        const name = withTag(image);
        const layered = await stored(source, name, signal).catch((error: unknown) => {
          if (!ONLY_WHOLE.some((code) => hasCode(error, code))) throw error;
          return void log.info({ image, reason: messageOf(error) }, 'an image is copied whole');
        });
        if (layered) await supply.load(to, layered, signal);
        else await supply.on(to, signal, async (node) => node.load(name, await source.save(name, exportQuery(build))));
        onCopied({ images: [image], nodeId: to, author: '' });
      }),
  };
}
