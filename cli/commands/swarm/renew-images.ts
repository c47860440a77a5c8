/** Renews the pins of HAProxy's and restic's images, for `swarm update --renew-images` and `swarm upgrade`. */
import { describeRenewals, describeRunningVersion } from '../../../model/health/system-images.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { findSystemImage, RENEW_COMMAND, resolveSystemImage } from '../../../model/image/system-images.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { createDisplay } from '../../progress/display.js';
import { poll } from '../../progress/poll.js';
import { joinLines } from '../../render/escape.js';

/** Waits until the leader has ended the renewals. Passes each line of the result to `print`, and failures to stderr. */
export async function renewSystemImages(app: App, print: (text: string) => void): Promise<ExitCode> {
  const before = await app.cluster.getCluster({});
  const { renewing, skipped } = await app.cluster.renewSystemImages({});
  print(joinLines(skipped.map(describeSkippedImage)));
  if (renewing.length + skipped.length === 0) print('There are no routes or backup targets, so no image is in use.\n');
  if (renewing.length === 0) return exitCodes.done;

  const outcome = await poll(app, createDisplay(app.io), async () => {
    const lines = describeRenewals(await fetchView(app));
    return { done: lines.length === 0, lines };
  });
  if (outcome === 'interrupted') {
    app.io.err('The renewal continues in the background. "swarm status" shows its progress.\n');
    return exitCodes.interrupted;
  }

  const view = await fetchView(app);
  let exitCode: ExitCode = exitCodes.done;
  for (const pinned of renewing.flatMap((image) => findSystemImage(view.cluster(), image) ?? [])) {
    const { image, pin, renewal } = pinned;
    const running = describeRunningVersion(view, pinned);
    if (renewal) {
      const retry = `Try again with "${RENEW_COMMAND}"`;
      app.io.err(joinLines([`${image} was not renewed: ${renewal.failure}. ${running}. ${retry}.`]));
      exitCode = exitCodes.failed;
      continue;
    }
    const hasChanged = pin !== resolveSystemImage(before, image);
    print(joinLines([`${image} ${hasChanged ? 'is renewed' : 'is up to date'}. ${running}.`]));
  }
  return exitCode;
}

const describeSkippedImage = (image: string): string =>
  getImageDigest(image) === ''
    ? `${image} has no pin to renew, since its registry has not answered yet, or needs a login.`
    : `${image} is given by its digest, and stays as it is.`;

async function fetchView(app: App): Promise<Parameters<typeof describeRenewals>[0]> {
  const cluster = await app.cluster.getCluster({});
  const { nodes } = await app.cluster.listNodes({});
  return { cluster: () => cluster, nodes: new Map(nodes.map((node) => [node.id, node])) };
}
