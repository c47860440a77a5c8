/** Sends built images to the nodes that lack them, or have other content under their names. */
import { buildFor, hostOf, otherPlatform } from '../../engine/images/answers.js';
import { renameArchive } from '../../engine/images/confined-archive.js';
import { must } from '../../lib/assert.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { isAsNamed } from '../../model/image/built.js';
import type { ImageName } from '../../model/image/layers.js';
import type { Node } from '../../proto/types.js';
import type { Io } from '../app.js';
import { askEach, spotOf, type NodeSpot } from '../containers/node-engines.js';
import { isUsable, type NodeImages } from '../containers/node-images.js';
import { isSameImage } from '../containers/same-image.js';
import type { BuiltImage, Variant } from './build-image.js';
import { meetsConstraints } from './platforms.js';
import type { Sender, Shipment } from './sender.js';

/**
 * The state of one image on one node. There is no entry if the node neither needs nor has the image, or can run none of
 * its variants.
 */
type Copy = { image: BuiltImage; node: NodeSpot; isNeeded: boolean } & (
  | { state: 'present' }
  | { state: 'lacking' | 'other content'; variant: Variant }
  | { state: 'failed'; error: unknown }
);
type Due = Extract<Copy, { variant: Variant }>;

/**
 * A failure on one node must not stop a deploy: that node gets no task with the image until the managers have copied
 * the image there. Throws IMAGE_NOT_SENT if an image ends up on no node.
 */
export async function sendImages(
  sender: Sender,
  io: Pick<Io, 'out' | 'err'>,
  images: readonly BuiltImage[],
  nodes: readonly Node[],
): Promise<void> {
  const found = (await askEach(nodes, (node) => copiesOn(sender.nodeImages, node, images))).flat();
  const copies: Copy[] = found.filter((copy) => !('variant' in copy));
  const dues = found.filter((copy) => 'variant' in copy);
  for (const [variant, equal] of groupBy(dues, (due) => due.variant))
    for await (const { node, error } of sender.send(shipmentOf(variant, equal)))
      for (const due of equal.filter((one) => one.node === node)) {
        if (error === undefined) announce(io, due);
        copies.push(error === undefined ? { ...due, state: 'present' } : { ...due, state: 'failed', error });
      }
  for (const image of images) {
    const own = copies.filter((copy) => copy.image === image);
    const failed = own.filter((copy) => copy.state === 'failed');
    const why = ({ node, error }: (typeof failed)[number]): string => `node ${node.name}: ${messageOf(error)}`;
    if (!own.some(({ state, isNeeded }) => state === 'present' && isNeeded)) {
      const builds = [...image.variants.values()].map(({ build }) => build);
      const reason = failed[0] ? why(failed[0]) : otherPlatform(builds, hostOf(nodes[0]?.description ?? null));
      throw swarmError('IMAGE_NOT_SENT', { image: image.name, why: reason });
    }
    for (const copy of failed)
      io.err(`Warning: cannot ${copy.isNeeded ? `copy ${image.name} to` : `check ${image.name} on`} ${why(copy)}\n`);
  }
}

async function copiesOn(nodeImages: NodeImages, node: Node, images: readonly BuiltImage[]): Promise<Copy[]> {
  const spot = spotOf(node);
  const copies: Copy[] = [];
  for (const image of images) {
    // Managers get every image, because they supply the nodes that need it later.
    const mayRunIt = node.spec.availability !== 'drain' && meetsConstraints(image.build, node);
    const place = { image, node: spot, isNeeded: node.spec.role === 'manager' || mayRunIt };
    const copy = await copyAt(nodeImages, place).catch((error: unknown): Copy => ({
      ...place,
      state: 'failed',
      error,
    }));
    if (copy) copies.push(copy);
  }
  return copies;
}

async function copyAt(
  nodeImages: NodeImages,
  place: Pick<Copy, 'image' | 'node' | 'isNeeded'>,
): Promise<Copy | undefined> {
  const { image, node, isNeeded } = place;
  const { name, variants } = image;
  const choice = buildFor(
    [...variants.values()].map(({ build }) => build),
    node.host,
  );
  const variant = [...variants.values()].find(({ build }) => build === choice?.build);
  if (!choice || !variant) return undefined;
  const there = await nodeImages.inspect(node, name);
  if (!there) return isNeeded ? { ...place, state: 'lacking', variant } : undefined;
  if (!isSameImage(there, variant.inspected)) {
    // A different id need not mean different content: a rebuild of the same sources has other timestamps. So compare
    // the content digests. A node that cannot compute them gets the image again.
    const digests = await nodeImages.digests(node, name);
    const isGood = digests && isAsNamed(name, { digests: () => digests, variants: [...variants.keys()].join() });
    if (!isGood) return { ...place, state: isGood === false ? 'other content' : 'lacking', variant };
  }
  return isUsable(there, node, choice) ? { ...place, state: 'present' } : { ...place, state: 'lacking', variant };
}

/** A variant may have several names. A node that lacks one of them gets them all. */
function shipmentOf({ exported, inspected }: Variant, dues: readonly Due[]): Shipment {
  const [first, ...more] = [...new Set(dues.map(({ image }) => image))].map(({ name, variants }): ImageName => ({
    name,
    variants: variants.size > 1 ? [...variants.keys()].join() : undefined,
  }));
  return {
    image: exported,
    names: [must(first, 'a name'), ...more],
    nodes: [...new Set(dues.map(({ node }) => node))],
    layers: inspected.RootFS?.Layers ?? [],
    size: inspected.Size ?? 0,
    whole: async (names) => {
      const archive = await exported.archive();
      return renameArchive(archive, ...names).once('close', () => archive.destroy());
    },
  };
}

function announce(io: Pick<Io, 'out' | 'err'>, { image: { name, build }, node, state }: Due): void {
  io.out(`Copied ${name} to ${node.name}\n`);
  if (state === 'other content')
    io.err(
      `Warning: ${node.name} had other content under the name ${name}. Tasks of ${build.service} that were started ` +
        'there still run it: replace them with "swarm service update --force"\n',
    );
}
