/**
 * `node update --move-volumes`: moves the local volumes of a drained node to other nodes. A task keeps running on the
 * drained node while its volume moves.
 */
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatExactVolumeRef } from '../../../model/volume/names.js';
import { fetchVolumeRecords, listBoundVolumesOnNode } from '../../../model/warnings/volume-context.js';
import { fetchMoveWarnings } from '../../../model/warnings/volume-move.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { followVolumeOperations, type FollowFlags, type StartedVolumeOperation } from '../volume/follow.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

/**
 * Warns about data that does not move: the tasks follow the node's volumes to another node, and may leave other data
 * behind.
 */
export async function warnAboutMoves(app: App, node: Node): Promise<void> {
  const context = createClusterContext(app);
  /** The volumes on this node that tie a service to it. */
  const volumes = listBoundVolumesOnNode(node, (await fetchVolumeRecords(context)).volumes);
  /**
   * An empty `node` lets the managers choose the destination, and a `max_pause` of 0 means the default limit on how
   * long the service may be stopped for the move.
   */
  const requests = volumes.map((volume) => ({ ref: formatExactVolumeRef(volume), node: '', max_pause: 0 }));
  for (const warning of await fetchMoveWarnings(context, requests))
    printWarning(app.io, createWarning('drain_move_effect', warning));
}

export async function waitForVolumeMoves(
  app: App,
  ref: string,
  moves: readonly StartedVolumeOperation[],
  flags: FollowFlags,
): Promise<ExitCode> {
  if (moves.length === 0) return exitCodes.done;
  const code = await followVolumeOperations(app, moves, flags);
  if (code === exitCodes.failed)
    app.io.err(
      `${ref} is drained, and tasks whose volumes have not moved cannot leave it. Run this command again, ` +
        `or use "swarm node update --availability active ${shellQuote(ref)}".\n`,
    );
  return code;
}
