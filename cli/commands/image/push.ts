/** `swarm image push`: copies images from this machine's engine to the nodes, without a registry. */
import { withExportTools } from '../../build/exported-image.js';
import { pushImage } from '../../build/push-image.js';
import { ImageSender } from '../../build/sender.js';
import { findReadyNodes } from '../../containers/node-engines.js';
import { exitCodes } from '../../exit-codes.js';
import { collectValues } from '../../flags/define.js';
import type { AddCommand } from '../shared.js';

interface Options {
  node?: string[];
  quiet?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<image...>', 'names of images in the engine that the docker command uses here')
    .option('--node <node>', 'Copy to this node only. May be given several times', collectValues)
    .option('-q, --quiet', 'Suppress progress output')
    .addHelpText(
      'after',
      `
Copies images to all nodes, so that services need no registry. Only layers that the cluster lacks are sent, compressed
and once. Skips nodes that already have the same image. A node that cannot run the image, because it has another
processor and no emulator, or cannot unpack it, is an error.

A node that joins later, or was down, gets the images of services with "--pull never" from a manager by itself.
For the services of a stack file, "swarm stack deploy --build" builds, copies and deploys in one step.

Example:
  docker build -t shop/web:7 . && swarm image push shop/web:7 && swarm stack deploy -c shop.yml shop`,
    )
    .action(
      app.action<Options>(async (images, { node: names, quiet = false }) => {
        const nodes = await findReadyNodes(app, names);
        const sender = new ImageSender(app, { quiet });
        let failed = false;
        for (const image of images)
          if (!(await withExportTools(app.io.env, (tools) => pushImage(app, { ...tools, sender }, image, nodes))))
            failed = true;
        return failed ? exitCodes.failed : exitCodes.done;
      }),
    );
};
