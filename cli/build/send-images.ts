/**
 * Sends the images of `stack deploy --build` to the nodes that lack them, or have other content under their names. An
 * image's name is derived from its content, and the image has one variant for each platform (such as linux/arm64). Each
 * variant has its own name in the local engine, which is its key in `variants`.
 */
import { choosePlatformImage, getHostPlatform, describePlatformMismatch } from '../../engine/images/platforms.js';
import { renameArchive } from '../../engine/images/confined-archive.js';
import { must } from '../../lib/assert.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { matchesImageName } from '../../model/image/built.js';
import type { ImageName } from '../../model/image/layers.js';
import type { Node } from '../../proto/types.js';
import type { Io } from '../app.js';
import { mapNodesConcurrently, toNodeTarget, type NodeTarget } from '../containers/node-engines.js';
import { isImageUsable, type EngineImageClient } from '../containers/node-images.js';
import { isSameImage } from '../containers/same-image.js';
import type { BuiltImage, ImageVariant } from './build-image.js';
import { meetsConstraints } from './platforms.js';
import type { ImageSender, ImageTransfer } from './sender.js';
import { createWarning } from '../../model/warnings/warning.js';
import { printWarning } from '../render/warning.js';

/**
 * The state of one image on one node. `isNeeded` is true if the node is a manager or could run the service. There is no
 * entry if the node neither needs nor has the image, or can run none of its variants. 'other content' means that the
 * node has a different image under this name.
 */
type NodeImageState = { image: BuiltImage; node: NodeTarget; isNeeded: boolean } & (
  | { state: 'present' }
  | { state: 'lacking' | 'other content'; variant: ImageVariant }
  | { state: 'failed'; error: unknown }
);
type PendingCopy = Extract<NodeImageState, { variant: ImageVariant }>;

/**
 * Copies the images to the nodes that need them. A failure on one node is only a warning: that node gets no task with
 * the image until the managers have copied the image there. Throws IMAGE_NOT_SENT if an image ends up on no node.
 */
export async function sendImages(
  sender: ImageSender,
  io: Pick<Io, 'out' | 'err'>,
  images: readonly BuiltImage[],
  nodes: readonly Node[],
): Promise<void> {
  const initialStates = (
    await mapNodesConcurrently(nodes, (node) => checkImagesOnNode(sender.nodeImages, node, images))
  ).flat();
  const imageStates: NodeImageState[] = initialStates.filter((imageState) => !('variant' in imageState));
  const pendingCopies = initialStates.filter((imageState) => 'variant' in imageState);
  for (const [variant, sameVariant] of Map.groupBy(pendingCopies, (pending) => pending.variant))
    for await (const { node, error } of sender.send(buildTransfer(variant, sameVariant)))
      for (const pending of sameVariant.filter((other) => other.node === node)) {
        if (error === undefined) reportCopied(io, pending);
        imageStates.push(
          error === undefined ? { ...pending, state: 'present' } : { ...pending, state: 'failed', error },
        );
      }
  for (const image of images) {
    const statesOfImage = imageStates.filter((imageState) => imageState.image === image);
    const failed = statesOfImage.filter((imageState) => imageState.state === 'failed');
    const describeFailure = ({ node, error }: (typeof failed)[number]): string =>
      `node ${node.name}: ${getErrorMessage(error)}`;
    if (!statesOfImage.some(({ state, isNeeded }) => state === 'present' && isNeeded)) {
      const builds = [...image.variants.values()].map(({ build }) => build);
      const reason = failed[0]
        ? describeFailure(failed[0])
        : describePlatformMismatch(builds, getHostPlatform(nodes[0]?.description ?? null));
      throw swarmError('IMAGE_NOT_SENT', { image: image.name, why: reason });
    }
    for (const imageState of failed)
      printWarning(
        io,
        createWarning(
          'image_not_copied',
          `cannot ${imageState.isNeeded ? `copy ${image.name} to` : `check ${image.name} on`} ${describeFailure(imageState)}`,
        ),
      );
  }
}

async function checkImagesOnNode(
  nodeImages: EngineImageClient,
  node: Node,
  images: readonly BuiltImage[],
): Promise<NodeImageState[]> {
  const targetNode = toNodeTarget(node);
  const imageStates: NodeImageState[] = [];
  for (const image of images) {
    // Managers get every image, because they supply the nodes that need it later.
    const canRunService = node.spec.availability !== 'drain' && meetsConstraints(image.build, node);
    const target = { image, node: targetNode, isNeeded: node.spec.role === 'manager' || canRunService };
    const imageState = await checkImageOnNode(nodeImages, target).catch((error: unknown): NodeImageState => ({
      ...target,
      state: 'failed',
      error,
    }));
    if (imageState) imageStates.push(imageState);
  }
  return imageStates;
}

async function checkImageOnNode(
  nodeImages: EngineImageClient,
  target: Pick<NodeImageState, 'image' | 'node' | 'isNeeded'>,
): Promise<NodeImageState | undefined> {
  const { image, node, isNeeded } = target;
  const { name, variants } = image;
  const choice = choosePlatformImage(
    [...variants.values()].map(({ build }) => build),
    node.host,
  );
  const variant = variants.values().find(({ build }) => build === choice?.build);
  if (!choice || !variant) return undefined;
  const imageOnNode = await nodeImages.inspect(node, name);
  if (!imageOnNode) return isNeeded ? { ...target, state: 'lacking', variant } : undefined;
  if (!isSameImage(imageOnNode, variant.inspected)) {
    // A different id need not mean different content: a rebuild of the same sources has other timestamps. So compare
    // the content digests. A node that cannot compute them gets the image again.
    const digests = await nodeImages.fetchDigests(node, name);
    /**
     * True if the node's content matches the digest in the image's name, and false if it is other content. Undefined if
     * the node cannot compute digests: the image then counts as lacking, so that the user gets no warning about other
     * content.
     */
    const matchesName =
      digests && matchesImageName(name, { digests: () => digests, variants: [...variants.keys()].join() });
    if (!matchesName) return { ...target, state: matchesName === false ? 'other content' : 'lacking', variant };
  }
  return isImageUsable(imageOnNode, node, choice)
    ? { ...target, state: 'present' }
    : { ...target, state: 'lacking', variant };
}

/**
 * Describes the copy of one variant to several nodes. Images with different names may share a variant; a node that
 * lacks one of these names gets them all.
 */
function buildTransfer({ exported, inspected }: ImageVariant, pendingCopies: readonly PendingCopy[]): ImageTransfer {
  const [first, ...otherNames] = [...new Set(pendingCopies.map(({ image }) => image))].map(
    ({ name, variants }): ImageName => ({
      name,
      variants: variants.size > 1 ? [...variants.keys()].join() : undefined,
    }),
  );
  return {
    image: exported,
    names: [must(first, 'a name'), ...otherNames],
    nodes: [...new Set(pendingCopies.map(({ node }) => node))],
    layers: inspected.RootFS?.Layers ?? [],
    size: inspected.Size ?? 0,
    openArchive: async (names) => {
      const archive = await exported.openArchive();
      return renameArchive(archive, ...names).once('close', () => archive.destroy());
    },
  };
}

function reportCopied(io: Pick<Io, 'out' | 'err'>, { image: { name, build }, node, state }: PendingCopy): void {
  io.out(`Copied ${name} to ${node.name}\n`);
  if (state === 'other content')
    printWarning(
      io,
      createWarning(
        'image_content_replaced',
        `${node.name} had other content under the name ${name}. Tasks of ${build.service} that were started there still run it: replace them with "swarm service update --force"`,
      ),
    );
}
