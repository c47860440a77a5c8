import { buildFor, buildsOf, exportQuery, otherPlatform } from '../../../engine/images/answers.js';
import { swarmError } from '../../../lib/errors.js';
import { findLocalImage } from '../../build/local-image.js';
import { findNodes, onEach } from '../../containers/node-engines.js';
import { isUsable, NodeImages } from '../../containers/node-images.js';
import { isSameImage } from '../../containers/same-image.js';
import { exitCodes } from '../../exit-codes.js';
import { collect } from '../../flags/define.js';
import type { AddCommand } from '../shared.js';

interface Options {
  node?: string[];
  quiet?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<image...>', 'names of images in the engine that the docker command uses here')
    .option('--node <node>', 'Copy to this node only. May be given several times', collect)
    .option('-q, --quiet', 'Suppress progress output')
    .addHelpText(
      'after',
      `
Copies images to all nodes, so that services need no registry. Skips nodes that already have the same image. A node that
cannot run the image, because it has another processor and no emulator, or cannot unpack it, is an error.

A node that joins later, or was down, gets the images of services with "--pull never" from a manager by itself.
For the services of a stack file, "swarm stack deploy --build" builds, copies and deploys in one step.

Example:
  docker build -t shop/web:7 . && swarm image push shop/web:7 && swarm stack deploy -c shop.yml shop`,
    )
    .action(
      app.action<Options>(async (images, { node: names, quiet = false }) => {
        const nodes = await findNodes(app, names);
        const nodeImages = new NodeImages(app, { quiet });
        let failed = false;
        for (const image of images) {
          const own = await findLocalImage(app, image);
          const builds = buildsOf(own.inspected);
          const code = await onEach(app, nodes, async (node) => {
            const choice = buildFor(builds, node.host);
            if (!choice) throw swarmError('IMAGE_NOT_RUNNABLE', { image, why: otherPlatform(builds, node.host) });
            if (choice.runs === 'perhaps')
              app.io.err(
                `Warning: node ${node.name} needs an emulator for ${image}, and does not say whether it has one\n`,
              );
            const there = await nodeImages.inspect(node, image);
            if (there && isSameImage(there, own.inspected) && isUsable(there, node, choice))
              return app.io.out(`${node.name} has ${image} already\n`);
            await nodeImages.load(node, await own.save(exportQuery(choice.build)));
            app.io.out(`Copied ${image} to ${node.name}\n`);
          });
          failed ||= code !== exitCodes.done;
        }
        return failed ? exitCodes.failed : exitCodes.done;
      }),
    );
};
