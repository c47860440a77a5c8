/** Sends a built image to the nodes that lack it. */
import type { EngineClient } from '../../engine/client.js';
import { buildFor, hostOf, otherPlatform } from '../../engine/images/answers.js';
import { renameArchive } from '../../engine/images/confined-archive.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { nodeName } from '../../model/node/name.js';
import type { Node } from '../../proto/types.js';
import type { Io } from '../app.js';
import { spotOf } from '../containers/node-engines.js';
import { imagePath, isUsable, type NodeImages } from '../containers/node-images.js';
import type { BuiltImage } from './build-image.js';

export interface SendTools {
  engine: EngineClient;
  nodeImages: NodeImages;
  io: Pick<Io, 'out' | 'err'>;
}

/**
 * One node that fails must not stop a deploy: it gets no task with the image until the managers have copied it there.
 * Throws IMAGE_NOT_SENT if no node has the image in the end.
 */
export async function sendImage(tools: SendTools, image: BuiltImage, nodes: readonly Node[]): Promise<void> {
  const failures: string[] = [];
  let isSomewhere = false;
  for (const node of nodes) {
    try {
      if (await sendTo(tools, image, node)) isSomewhere = true;
    } catch (error) {
      failures.push(`node ${nodeName(node)}: ${messageOf(error)}`);
    }
  }
  if (!isSomewhere) {
    const why = failures[0] ?? otherPlatform([...image.variants.values()], hostOf(nodes[0]?.description ?? null));
    throw swarmError('IMAGE_NOT_SENT', { image: image.name, why });
  }
  for (const failure of failures) tools.io.err(`Warning: cannot copy ${image.name} to ${failure}\n`);
}

/** Returns false if the node can run none of the variants. */
async function sendTo(
  { engine, nodeImages, io }: SendTools,
  { name, variants }: BuiltImage,
  node: Node,
): Promise<boolean> {
  const spot = spotOf(node);
  const choice = buildFor([...variants.values()], spot.host);
  const [localName] = [...variants].find(([, build]) => build === choice?.build) ?? [];
  if (!choice || localName === undefined) return false;
  const there = await nodeImages.inspect(spot, name);
  if (there && isUsable(there, spot, choice)) return true;
  const archive = await engine.stream('GET', `${imagePath(localName)}/get`);
  await nodeImages.load(spot, renameArchive(archive, name)).finally(() => archive.destroy());
  io.out(`Copied ${name} to ${spot.name}\n`);
  return true;
}
