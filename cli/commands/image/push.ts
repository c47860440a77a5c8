import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import {
  buildFor,
  buildsOf,
  checkLoaded,
  exportQuery,
  mayBeBroken,
  otherPlatform,
  type Choice,
  type InspectedImage,
} from '../../../engine/images/answers.js';
import { swarmError } from '../../../lib/errors.js';
import { bufferedPipe } from '../../../lib/buffered-pipe.js';
import { Copied } from '../../containers/copied.js';
import { isAbsent, NodeEngine } from '../../containers/engine.js';
import { findNodes, onEach, type NodeSpot } from '../../containers/node-engines.js';
import { isSameImage, type ImageContent } from '../../containers/same-image.js';
import { exitCodes } from '../../exit-codes.js';
import { collect } from '../../flags/define.js';
import type { AddCommand } from '../shared.js';

interface Inspected extends ImageContent, InspectedImage {
  /** Names with tags. The engine leaves out its default registry: "busybox:latest". */
  RepoTags?: string[] | null;
}

interface Options {
  node?: string[];
  quiet?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<image...>', 'names of images in the engine of this host')
    .option('--node <node>', 'Copy to this node only. May be given several times', collect)
    .option('-q, --quiet', 'Suppress progress output')
    .addHelpText(
      'after',
      `
Copies images to all nodes, so that services need no registry. Skips nodes that already have the same image. A node that
cannot run the image, because it has another processor and no emulator, or cannot unpack it, is an error.

A node that joins later, or was down, gets the images of services with "--pull never" from a manager by itself.

Example:
  docker build -t shop/web:7 . && swarm image push shop/web:7 && swarm stack deploy -c shop.yml shop`,
    )
    .action(
      app.action<Options>(async (images, { node: names, quiet = false }) => {
        const engine = new NodeEngine(app);
        const nodes = await findNodes(app, names);
        const copied = new Copied(app.io, { quiet });
        let failed = false;
        for (const image of images) {
          const path = `/images/${encodeURIComponent(image)}`;
          // Without a tag, the engine would send the images of all tags.
          const tagged = /:[^/]+$/.test(image) ? image : `${image}:latest`;
          const own = await engine.ofSwarm<Inspected>(`${path}/json`, { manifests: 1 }).catch((error: unknown) => {
            if (!isAbsent(error)) throw error;
            const suggestion = ' on this host: build or pull it first';
            throw swarmError('NOT_FOUND', { kind: 'image', ref: image }, { cause: error, suggestion });
          });
          if (!own.RepoTags?.some((tag) => tagged.endsWith(tag)))
            throw swarmError('USAGE', { why: `give the name and tag of the image: services cannot use "${image}"` });
          const builds = buildsOf(own);
          const code = await onEach(app, nodes, async (node) => {
            const choice = buildFor(builds, node.host);
            if (!choice) throw swarmError('IMAGE_NOT_RUNNABLE', { image, why: otherPlatform(builds, node.host) });
            if (choice.runs === 'perhaps')
              app.io.err(
                `Warning: node ${node.name} needs an emulator for ${image}, and does not say whether it has one\n`,
              );
            const there = await imageOn(engine, node, path);
            if (there && isSameImage(there, own) && isUsable(there, node, choice))
              return app.io.out(`${node.name} has ${image} already\n`);
            const archive = await engine.streamOfSwarm(
              `/images/${encodeURIComponent(tagged)}/get`,
              exportQuery(choice.build),
            );
            const upload = new PassThrough();
            let bytes = 0;
            upload.on('data', (piece: Buffer) => (bytes += piece.length));
            copied.follow(() => bytes);
            try {
              await Promise.all([bufferedPipe(archive, upload, app.io.clock), load(engine, node, upload)]);
            } finally {
              upload.destroy(); // otherwise the command would wait until the whole archive is read
              copied.end();
            }
            app.io.out(`Copied ${image} to ${node.name}\n`);
          });
          failed ||= code !== exitCodes.done;
        }
        return failed ? exitCodes.failed : exitCodes.done;
      }),
    );
};

/** Returns undefined if the node has no image of that name. */
async function imageOn(engine: NodeEngine, node: NodeSpot, path: string): Promise<Inspected | undefined> {
  try {
    return await engine.get<Inspected>(node, `${path}/json`, { manifests: 1 });
  } catch (error) {
    if (isAbsent(error)) return undefined;
    throw error;
  }
}

/** Whether the node's image is as good as the build that it would get. An engine keeps one that it could not unpack. */
function isUsable(image: Inspected, { host }: NodeSpot, offered: Choice): boolean {
  const own = buildFor(buildsOf(image), host);
  return own !== undefined && !mayBeBroken(own) && (own.runs === 'natively' || offered.runs !== 'natively');
}

async function load(engine: NodeEngine, node: NodeSpot, upload: PassThrough): Promise<void> {
  const headers = { 'Content-Type': 'application/x-tar' };
  checkLoaded(await text(await engine.stream('POST', node, '/images/load?quiet=1', { upload, headers })));
}
