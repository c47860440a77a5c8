/** Sends a built image to the nodes that lack it, or have other content under its name. */
import type { EngineClient } from '../../engine/client.js';
import { buildFor, hostOf, otherPlatform } from '../../engine/images/answers.js';
import { renameArchive } from '../../engine/images/confined-archive.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { isAsNamed } from '../../model/image/built.js';
import { nodeName } from '../../model/node/name.js';
import type { Node } from '../../proto/types.js';
import type { Io } from '../app.js';
import { spotOf } from '../containers/node-engines.js';
import { imagePath, isUsable, type Inspected, type NodeImages } from '../containers/node-images.js';
import { isSameImage } from '../containers/same-image.js';
import type { BuiltImage } from './build-image.js';

export interface SendTools {
  engine: EngineClient;
  nodeImages: NodeImages;
  io: Pick<Io, 'out' | 'err'>;
}

/**
 * One node that fails must not stop a deploy: it gets no task with the image until the managers have copied it there.
 * `others` get it only to replace other content. Throws IMAGE_NOT_SENT if no node has the image in the end.
 */
export async function sendImage(
  tools: SendTools,
  image: BuiltImage,
  nodes: readonly Node[],
  others: readonly Node[],
): Promise<void> {
  const failures: string[] = [];
  let isSomewhere = false;
  for (const node of nodes) {
    try {
      if (await sendTo(tools, image, node)) isSomewhere = true;
    } catch (error) {
      failures.push(`node ${nodeName(node)}: ${messageOf(error)}`);
    }
  }
  for (const node of isSomewhere ? others : [])
    await sendTo(tools, image, node, { onlyToReplace: true }).catch((error: unknown) =>
      tools.io.err(`Warning: cannot check ${image.name} on node ${nodeName(node)}: ${messageOf(error)}\n`),
    );
  if (!isSomewhere) {
    const why = failures[0] ?? otherPlatform([...image.variants.values()], hostOf(nodes[0]?.description ?? null));
    throw swarmError('IMAGE_NOT_SENT', { image: image.name, why });
  }
  for (const failure of failures) tools.io.err(`Warning: cannot copy ${image.name} to ${failure}\n`);
}

/** Returns false if the node can run none of the variants. */
async function sendTo(
  { engine, nodeImages, io }: SendTools,
  { name, variants, build }: BuiltImage,
  node: Node,
  { onlyToReplace = false } = {},
): Promise<boolean> {
  const spot = spotOf(node);
  const choice = buildFor([...variants.values()], spot.host);
  const [localName] = [...variants].find(([, variant]) => variant === choice?.build) ?? [];
  if (!choice || localName === undefined) return false;
  const there = await nodeImages.inspect(spot, name);
  if (!there && onlyToReplace) return false;
  const names = [...variants.keys()].join();
  const hasContent = async (image: Inspected): Promise<boolean | undefined> => {
    if (isSameImage(image, await engine.get<Inspected>(`${imagePath(localName)}/json`))) return true;
    // Another build of the same sources has other times. A node that cannot compare gets the image again.
    const digests = await nodeImages.digests(spot, name);
    return digests && isAsNamed(name, { digests: () => digests, variants: names });
  };
  const isGood = there && (await hasContent(there));
  if (there && isGood && isUsable(there, spot, choice)) return true;
  const archive = await engine.stream('GET', `${imagePath(localName)}/get`);
  const sending = nodeImages.load(spot, renameArchive(archive, name), variants.size > 1 ? names : undefined);
  await sending.finally(() => archive.destroy());
  io.out(`Copied ${name} to ${spot.name}\n`);
  if (isGood === false)
    io.err(
      `Warning: ${spot.name} had other content under the name ${name}. Tasks of ${build.service} that were started ` +
        'there still run it: replace them with "swarm service update --force"\n',
    );
  return true;
}
