/**
 * `node update --move-volumes`: moves the local volumes of a drained node to other nodes. A task keeps running on the
 * drained node while its volume moves.
 */
import { shellQuote } from '../../../lib/shell-quote.js';
import { movableVolumes } from '../../../model/volume/drain-moves.js';
import { exactRef } from '../../../model/volume/names.js';
import { boundTo } from '../../../model/warnings/volume-facts.js';
import { warningsAboutMoves } from '../../../model/warnings/volume-move.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { follow, type FollowFlags, type Started } from '../volume/follow.js';

/** Warns about the data that tasks will leave behind when they follow the node's volumes. */
export async function warnOfMoves(app: App, node: Node): Promise<void> {
  const context = contextOf(app);
  const volumes = boundTo(node, (await movableVolumes(context)).volumes);
  const requests = volumes.map((volume) => ({ ref: exactRef(volume), node: '', max_pause: 0 }));
  for (const warning of await warningsAboutMoves(context, requests)) app.io.err(`Warning: ${warning}\n`);
}

export async function followMoves(
  app: App,
  ref: string,
  moves: readonly Started[],
  flags: FollowFlags,
): Promise<ExitCode> {
  if (moves.length === 0) return exitCodes.done;
  const code = await follow(app, moves, flags);
  if (code === exitCodes.failed)
    app.io.err(
      `${ref} is drained, and tasks whose volumes have not moved cannot leave it. Run this command again, ` +
        `or use "swarm node update --availability active ${shellQuote(ref)}".\n`,
    );
  return code;
}
